"""Tests of the generated modules and of forks. They need no cluster, and run with each supported grpcio."""

import importlib
import os
import pickle
import signal
import subprocess
import sys
import threading
import unittest
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import grpc

import byssus
from byssus import _forks
from byssus.changes.v1 import changes_pb2 as changes
from byssus.kv.v1 import kv_pb2 as kv

kv_grpc: Any = importlib.import_module("byssus.kv.v1.kv_pb2_grpc")
changes_grpc: Any = importlib.import_module("byssus.changes.v1.changes_pb2_grpc")

TIMEOUT = 60
FOUND = kv.GetResponse(record=kv.Record(value=b"found"))


def serve() -> None:
    """Serves Get and Subscribe until the standard input ends."""

    def subscribe(request: object, context: object) -> Iterator[changes.SubscribeResponse]:
        yield changes.SubscribeResponse(cursor="a")

    records, sources = kv_grpc.KvServiceServicer(), changes_grpc.ChangeServiceServicer()
    records.Get = lambda request, context: FOUND
    sources.Subscribe = subscribe
    server = grpc.server(ThreadPoolExecutor(4))
    kv_grpc.add_KvServiceServicer_to_server(records, server)
    changes_grpc.add_ChangeServiceServicer_to_server(sources, server)
    port = server.add_insecure_port("127.0.0.1:0")
    server.start()
    print(f"127.0.0.1:{port}", flush=True)
    sys.stdin.read()
    server.stop(0).wait()


def read(client: byssus.Client) -> str:
    record = client.namespace("notes").get("a")
    return record.text if record else "absent"


def in_child(action: Callable[[], object]) -> None:
    """Prints the action's result or its ByssusError. A child that hangs fails the scenario."""
    child = os.fork()
    if child == 0:
        signal.alarm(TIMEOUT // 2)
        try:
            print(action(), flush=True)
        except byssus.ByssusError as error:
            print(error, flush=True)
        os._exit(0)
    assert os.waitpid(child, 0)[1] == 0, "the child hung or crashed"


def fork(scenario: str, endpoint: str) -> None:
    client = byssus.Client(endpoint, timeout=TIMEOUT)
    if scenario == "unused":
        in_child(lambda: read(client))
    elif scenario == "inherited":
        batches = client.subscribe("orders")
        in_child(lambda: read(client))
        in_child(lambda: next(batches))
        in_child(batches.close)
        in_child(client.close)
    else:
        read(client)
        if scenario == "closed":
            _forks.STOP_SECONDS = TIMEOUT / 2
            client.close()
        in_child(lambda: read(byssus.Client(endpoint, timeout=TIMEOUT)))
    print(read(byssus.Client(endpoint, timeout=TIMEOUT) if scenario == "closed" else client))


class RuntimeTest(unittest.TestCase):
    server: "subprocess.Popen[str]"
    endpoint: str

    @classmethod
    def setUpClass(cls) -> None:
        cls.server = subprocess.Popen(
            [sys.executable, __file__, "serve"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
        )
        cls.addClassCleanup(cls.server.communicate, timeout=TIMEOUT)
        assert cls.server.stdout
        cls.endpoint = cls.server.stdout.readline().strip()

    def fork(self, scenario: str, **variables: str) -> list[str]:
        """Returns the results of the children. The parent is a new process, and must keep working."""
        command = [sys.executable, __file__, "fork", scenario, self.endpoint]
        output = subprocess.check_output(command, env=os.environ | variables, text=True, timeout=TIMEOUT)
        *children, parent = output.splitlines()
        self.assertEqual("found", parent)
        return children

    def test_every_generated_module_can_be_imported(self) -> None:
        files = list(Path(byssus.__file__).parent.glob("*/v1/*.py"))
        self.assertIn("admin_pb2_grpc", [file.stem for file in files])
        for file in files:
            importlib.import_module(f"byssus.{file.parts[-3]}.v1.{file.stem}")
        self.assertEqual(FOUND, pickle.loads(pickle.dumps(FOUND)))

    def test_the_stubs_call_unary_and_streaming_methods(self) -> None:
        with grpc.insecure_channel(self.endpoint) as channel:
            records = kv_grpc.KvServiceStub(channel)
            self.assertEqual(FOUND, records.Get(kv.GetRequest(), timeout=TIMEOUT))
            stream = changes_grpc.ChangeServiceStub(channel).Subscribe(changes.SubscribeRequest())
            self.assertEqual(["a"], [each.cursor for each in stream])
            with self.assertRaises(grpc.RpcError) as caught:
                next(records.MultiWrite(iter([kv.MultiWriteRequest()]), timeout=TIMEOUT))
            self.assertEqual(grpc.StatusCode.UNIMPLEMENTED, caught.exception.code())
        self.assertEqual(FOUND, kv_grpc.KvService.Get(kv.GetRequest(), self.endpoint, insecure=True))

    def test_the_refusal_of_a_proxy_is_named(self) -> None:
        # Without a method do_CONNECT, the handler refuses every tunnel.
        with ThreadingHTTPServer(("127.0.0.1", 0), BaseHTTPRequestHandler) as proxy:
            threading.Thread(target=proxy.serve_forever, daemon=True).start()
            self.addCleanup(proxy.shutdown)
            variables = {"grpc_proxy": f"http://127.0.0.1:{proxy.server_port}", "no_grpc_proxy": "other"}
            script = f"import byssus; byssus.Client({self.endpoint!r}, timeout=3).namespace('a').get('b')"
            result = subprocess.run(
                [sys.executable, "-c", script],
                env=os.environ | variables,
                capture_output=True,
                text=True,
                timeout=TIMEOUT,
                check=False,
            )
        self.assertIn("add the host to no_proxy", result.stderr)

    def test_a_client_that_made_no_call_works_in_a_child(self) -> None:
        self.assertEqual(["found"], self.fork("unused"))

    def test_a_child_can_only_close_a_client_that_its_parent_used(self) -> None:
        call, *others = self.fork("inherited")
        self.assertIn("the parent process", call)
        self.assertEqual([call, "None", "None"], others)

    def test_a_new_client_fails_in_a_child_without_the_fork_handlers_of_grpc(self) -> None:
        self.assertIn("'spawn'", self.fork("open", GRPC_ENABLE_FORK_SUPPORT="0")[0])

    def test_a_new_client_never_hangs_in_a_child(self) -> None:
        self.assertRegex(self.fork("open")[0], "^found$|'spawn'")

    def test_a_new_client_works_in_a_child_if_the_parent_has_closed_its_own(self) -> None:
        self.assertEqual(["found"], self.fork("closed"))


if __name__ == "__main__":
    if sys.argv[1:2] == ["serve"]:
        serve()
    elif sys.argv[1:2] == ["fork"]:
        fork(*sys.argv[2:])
    else:
        unittest.main()
