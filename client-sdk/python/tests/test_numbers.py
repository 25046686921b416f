"""Tests of exact numbers. They need no cluster."""

import unittest
from concurrent.futures import ThreadPoolExecutor
from datetime import date
from decimal import Decimal
from typing import Any

import grpc

import byssus
from byssus.access.v1 import access_pb2 as access
from byssus.changes.v1 import changes_pb2 as changes
from byssus.kv.v1 import kv_pb2 as kv
from byssus.signals.v1 import signals_pb2 as signals
from byssus.views.v1 import views_pb2 as views

TOTAL = "987654321098765.43"
HUGE = "1234567890" * 4 + ".10"
ROW = f'{{"total": {TOTAL}, "items": [{HUGE}, 0.00000001, 7, "NaN"]}}'

RECORD = {"value": ROW.encode()}
BATCH = changes.SubscribeResponse(changes=[{"key": ROW, "before": ROW, "after": ROW}])
RESPONSES = {
    "WhoAmI": access.WhoAmIResponse(),
    "SendEvents": signals.SendEventsResponse(),
    "Get": kv.GetResponse(record=RECORD),
    "MultiGet": kv.MultiGetResponse(results=[{"record": RECORD}]),
    "MultiScan": kv.MultiScanResponse(results=[{"page": {"records": [RECORD]}}]),
    "QueryIndex": views.FindResponse(
        documents=[{"json": ROW}], next_page_token="next", scan_limit_reached=True
    ),
    "Query": signals.QueryResponse(results=[{"results": [{"value": ROW}]}]),
    "GetValues": signals.GetValuesResponse(results=[{"values": ROW}]),
    "Subscribe": BATCH,
    "WatchDocuments": BATCH,
}


class NumbersTest(unittest.TestCase):
    def setUp(self) -> None:
        self.requests: dict[str, bytes] = {}
        server = grpc.server(ThreadPoolExecutor(2), handlers=[self])
        self.endpoint = f"127.0.0.1:{server.add_insecure_port('127.0.0.1:0')}"
        server.start()
        self.addCleanup(server.stop, 0)

    def service(self, call: Any) -> Any:
        """Handles every method for the server. A stream of one message is also a unary response."""
        method = call.method.rpartition("/")[2]

        def respond(request: bytes, context: object) -> Any:
            self.requests[method] = request
            yield RESPONSES[method].SerializeToString()

        return grpc.unary_stream_rpc_method_handler(respond)

    def read_all(self, **options: Any) -> list[Any]:
        with byssus.Client(self.endpoint, timeout=60, **options) as client:
            notes, view = client.namespace("notes"), client.view("invoices")
            records = [notes.get("a"), notes.get_many(["a"])["a"], *notes.scan("a")]
            rows = [record and record.json() for record in records]
            rows += [view.get("a"), next(view.find("all")).value, *client.signals.values("paid", ["a"])]
            rows.append(client.signals.query("pages", "a").signals[0].value)
            for subscription in (client.subscribe("shop"), view.subscribe()):
                change = next(subscription).changes[0]
                rows += [change.key, change.before, change.after]
            return rows

    def test_every_read_is_exact_on_request(self) -> None:
        rows = self.read_all(exact_numbers=True)
        expected = {"total": Decimal(TOTAL), "items": [Decimal(HUGE), Decimal("1e-8"), 7, "NaN"]}
        self.assertEqual([expected] * 13, rows)
        self.assertEqual({ROW}, set(map(byssus.dumps, rows)))

    def test_an_error_value_is_no_number(self) -> None:
        row = '{"count": 2, "total": {"byssus_error": {"code": "TOO_LARGE", "message": "shorten it"}}}'
        self.addCleanup(RESPONSES.update, dict(RESPONSES))
        RESPONSES["GetValues"] = signals.GetValuesResponse(results=[{"values": row}])
        with byssus.Client(self.endpoint, timeout=60) as client:
            (values,) = client.signals.values("paid", ["a"])
        total = values["total"]
        self.assertEqual((2, "TOO_LARGE", row), (values["count"], total.code, byssus.dumps(values)))
        for use in (
            float,
            lambda value: 1 + (value or 0),
            lambda value: value > 5,
            lambda value: value.get("x"),
        ):
            self.assertRaisesRegex(byssus.UnknownValueError, "shorten it", use, total)

    def test_fractions_are_floats_by_default(self) -> None:
        self.assertEqual({float}, {type(row["total"]) for row in self.read_all()})

    def test_decimals_are_sent_with_all_digits(self) -> None:
        with byssus.Client(self.endpoint, timeout=60, exact_numbers=True) as client:
            client.signals.send("payments", client.signals.values("paid", [Decimal("7.50")]))
            next(client.view("invoices").find("all", start=Decimal("1e-8"), stop=Decimal(HUGE)))
        self.assertEqual([ROW], signals.SendEventsRequest.FromString(self.requests["SendEvents"]).events)
        find = views.QueryRequest.FromString(self.requests["QueryIndex"])
        self.assertEqual(("0.00000001", HUGE), (getattr(find, "from"), find.to))

    def test_equal_decimals_read_the_same_key(self) -> None:
        keys: list[str | Decimal] = [*map(Decimal, ["7.50", "10.00", "100", "1E+2", "-0.0", HUGE]), "7.50"]
        with byssus.Client(self.endpoint, timeout=60) as client:
            client.signals.values("paid", keys)
            client.view("invoices").find_page("total", keys)
            client.signals.query("pages", Decimal("7.00"))
        expected = ["7.5", "10", "100", "100", "0", HUGE[:-1], "7.50"]
        self.assertEqual(expected, signals.GetValuesRequest.FromString(self.requests["GetValues"]).keys)
        self.assertEqual(expected, views.QueryRequest.FromString(self.requests["QueryIndex"]).by)
        self.assertEqual(["7", "7.00"], signals.QueryRequest.FromString(self.requests["Query"]).users)

    def test_values_and_parameters_of_a_query_keep_their_digits(self) -> None:
        with byssus.Client(self.endpoint, timeout=60) as client:
            view = client.view("invoices")
            params = {"max": Decimal(TOTAL), "day": date(2026, 3, 29)}
            page = view.find_page("two", [(7, True), ("a", Decimal("1e-8"))], filter="true", params=params)
            self.assertRaises(ValueError, view.find_page, "two", [])
            self.assertRaises(TypeError, view.find_page, "two", {1, 2})
        self.assertEqual((1, "next", True), (len(page.documents), page.next_page, page.scan_limit_reached))
        query = views.QueryRequest.FromString(self.requests["QueryIndex"])
        self.assertEqual(["7", "true", "a", "0.00000001"], query.by)
        self.assertEqual(f'{{"max": {TOTAL}, "day": "2026-03-29"}}', query.params)

    def test_only_finite_decimals_are_json(self) -> None:
        self.assertEqual("[1E+999999, -0.0]", byssus.dumps([Decimal("1e999999"), Decimal("-0.0")]))
        self.assertRaises(ValueError, byssus.dumps, Decimal("NaN"))


if __name__ == "__main__":
    unittest.main()
