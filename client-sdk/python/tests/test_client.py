"""Tests of the installed package. OtherClientsTest supplies the cluster and its definitions."""

import os
import pickle
import socket
import time
import unittest
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timedelta, timezone
from decimal import Decimal

import byssus

ENDPOINT = os.environ["BYSSUS_ENDPOINT"]


class ClientTest(unittest.TestCase):
    def setUp(self) -> None:
        self.client = byssus.Client(ENDPOINT, timeout=60)
        self.addCleanup(self.client.close)
        self.notes = self.client.namespace("notes")

    def eventually(self, expected: object, read: Callable[[], object]) -> None:
        deadline = time.monotonic() + 120
        while (actual := read()) != expected and time.monotonic() < deadline:
            time.sleep(0.1)
        self.assertEqual(expected, actual)

    def test_a_record_has_the_age_of_its_replica(self) -> None:
        self.notes.put("aged", "1")
        records = [self.notes.get("aged"), self.notes.get_many(["aged"])["aged"], *self.notes.scan("aged")]
        for record in records:
            self.assertTrue(record and timedelta(0) <= record.age < timedelta(minutes=5))

    def test_another_client_reads_the_writes_of_many_threads(self) -> None:
        keys: list[byssus.Key] = [("pages", f"{i:04}") for i in range(1_001)]
        keys += [f"spread-{i}" for i in range(200)]
        with ThreadPoolExecutor(16) as threads:
            list(threads.map(lambda key: self.notes.put(key, repr(key)), keys))
        self.assertLessEqual(self.client.session.count(","), 4 * 16)
        with byssus.Client(ENDPOINT, session=self.client.session, timeout=60) as other:
            found = other.namespace("notes").get_many([*keys, "absent"])
        self.assertEqual({key: repr(key) for key in keys}, {key: each.text for key, each in found.items()})
        self.assertEqual(list(range(1_001)), [int(each.sort_key) for each in self.notes.scan("pages")])

    def test_values_beyond_one_response_are_all_read(self) -> None:
        keys = [("large", i) for i in range(6)]
        for key in keys:
            self.notes.put(key, bytes(1 << 20))
        self.assertEqual(6, len(self.notes.get_many(keys)))
        self.assertEqual(6, len(list(self.notes.scan("large"))))

    def test_the_caller_name_is_checked_and_sent(self) -> None:
        self.assertRaisesRegex(ValueError, "1 to 64", byssus.Client, ENDPOINT, caller_name="token:shop")
        with byssus.Client(ENDPOINT, caller_name="shop", timeout=60) as named:
            self.assertIsNone(named.namespace("notes").get("absent"))
            self.assertIn(("x-byssus-caller-name", "shop"), named._connection.pick()[1])

    def test_conditions_and_keys(self) -> None:
        version = self.notes.put(4711, "a", if_version=0, ttl=timedelta(hours=1))
        self.assertRaises(byssus.ConflictError, self.notes.put, "4711", "b", if_version=0)
        self.assertRaises(byssus.ConflictError, self.notes.increment, 4711)
        self.notes.delete(b"4711", if_version=version)
        self.assertIsNone(self.notes.get(4711))
        self.assertEqual([5, 5], [self.notes.increment(4711, 5, idempotency_key="k") for _ in range(2)])
        self.assertRaises(byssus.InvalidRequestError, self.notes.increment, 4711, 6, idempotency_key="k")

    def test_errors_have_types(self) -> None:
        with self.assertRaises(byssus.NotFoundError) as caught:
            self.client.namespace("absent").put("a", "b")
        self.assertEqual("NAMESPACE_NOT_FOUND", pickle.loads(pickle.dumps(caught.exception)).reason)
        self.assertRaises(byssus.NotFoundError, self.client.subscribe, "absent")
        self.assertRaises(byssus.InvalidRequestError, self.notes.put, "a", bytes(2 << 20))
        self.assertRaises(byssus.InvalidRequestError, self.notes.put, "a", "b", idempotency_key="k ")
        self.assertRaises(TypeError, self.client.signals.values, "counts", "ann")
        with socket.socket() as closed:
            closed.bind(("127.0.0.1", 0))
            with byssus.Client(f"127.0.0.1:{closed.getsockname()[1]}", timeout=0.3) as alone:
                self.assertRaises(byssus.UnavailableError, alone.namespace("notes").put, "a", "b")
                self.assertRaises(byssus.UnavailableError, alone.signals.send, "taps", [{}])
                with self.assertRaises(byssus.IndeterminateError):
                    alone.namespace("notes").increment("a", idempotency_key="of an earlier call")

    def test_a_subscription_continues_after_its_cursor(self) -> None:
        people, view = self.client.namespace("people"), self.client.view("cards")
        with view.subscribe(start="latest", key_prefix="py") as batches:
            self.assertTrue(batches.cursor)
            people.put("py1", '{"city": "Bern", "age": 30}')
            first = next(batches)
        self.assertEqual([], list(batches))
        people.put("py2", '{"city": "Bern", "age": 20}')
        second = next(view.subscribe(cursor=first.cursor, key_prefix="py"))
        self.assertEqual([30, 20], [each.after["age"] for each in first.changes + second.changes])
        self.eventually(
            [("py2", ""), ("py1", "")], lambda: [each.key for each in view.find("ages", "Bern", start=20)]
        )

    def test_every_read_of_a_paused_result_says_so(self) -> None:
        view, records = self.client.view("stopped"), self.client.namespace("stopped")
        reads: list[Callable[..., object]] = [
            lambda **options: view.get("absent", **options),
            lambda **options: list(view.find("ages", "Oslo", **options)),
            lambda **options: view.find_page("ages", "Oslo", **options),
            lambda **options: records.get("absent", **options),
            lambda **options: records.get_many(["absent"], **options),
            lambda **options: list(records.scan("absent", **options)),
            lambda **options: self.client.signals.query("stopped-taps", "a", **options),
            lambda **options: self.client.signals.values("stopped-counts", ["a"], **options),
        ]
        for read in reads:

            def code(read: Callable[..., object] = read) -> str | None:
                report = byssus.ResultReport()
                read(report=report)
                return report.condition.code if report.condition else None

            self.eventually("PAUSED", code)
            with self.assertRaises(byssus.StaleResultError) as caught:
                read(max_age=timedelta(milliseconds=1))
            self.assertEqual("RESULT_TOO_OLD", caught.exception.reason)
            self.assertEqual("PAUSED", caught.exception.condition)
        with self.assertLogs("byssus", "WARNING") as logs:
            view.get("absent")
            view.get("absent")
        self.assertEqual(1, len(logs.output))
        self.assertIn("PAUSED: View stopped is paused", logs.output[0])

    def test_a_current_result_has_an_age_and_no_condition(self) -> None:
        def read() -> tuple[bool, object]:
            report = byssus.ResultReport()
            self.client.view("cards").get("absent", report=report)
            return report.age is not None, report.condition

        self.eventually((True, None), read)
        self.assertIsNone(self.client.view("cards").get("absent", max_age=timedelta(hours=1)))
        self.assertRaises(byssus.StaleResultError, self.notes.get, "absent", max_age=timedelta(hours=1))

    def test_signals_and_aggregates(self) -> None:
        now = datetime.now(timezone.utc).replace(microsecond=0)
        signals = self.client.signals
        signals.send("taps", ({"user": "7", "id": i, "time": now - timedelta(seconds=i)} for i in range(3)))
        self.eventually([now], lambda: [each.time for each in signals.query("taps", 7, start=now).signals])
        self.eventually([{"count_1d": 3}, {"count_1d": 0}], lambda: signals.values("counts", [7, 8]))
        self.assertEqual([{"count_1d": 3}], signals.values("counts", [Decimal("7.00")]))
        self.assertEqual(1, len(signals.query("taps", Decimal("7.00"), start=now).signals))


if __name__ == "__main__":
    unittest.main()
