"""Generates the messages and stubs of the public API while the wheel is built.

The modules that protoc generates need a protobuf and a grpcio at least as new as itself, so the
package's requirements would depend on the day of the build. Therefore protoc supplies only descriptors
and type hints, and the modules come from the templates below. See decision 0083.
"""

import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

from google.protobuf.descriptor_pb2 import FileDescriptorProto, FileDescriptorSet, ServiceDescriptorProto
from hatchling.builders.hooks.plugin.interface import BuildHookInterface

MESSAGES = """
from google.protobuf import descriptor_pool as _descriptor_pool
from google.protobuf.internal import builder as _builder

DESCRIPTOR = _descriptor_pool.Default().AddSerializedFile({descriptor!r})
_builder.BuildMessageAndEnumDescriptors(DESCRIPTOR, globals())
_builder.BuildTopDescriptorsAndMessages(DESCRIPTOR, __name__, globals())
"""

# Each part has the text before the methods, for each method, and after the methods.
SERVICE = (
    (
        "\n\nclass {service}Stub:\n    def __init__(self, channel):\n",
        """\
        self.{method} = channel.{kind}(
            "/{package}.{service}/{method}", {request}.SerializeToString, {response}.FromString
        )
""",
        "",
    ),
    (
        "\n\nclass {service}Servicer:\n",
        """\
    def {method}(self, request, context):
        context.set_code(grpc.StatusCode.UNIMPLEMENTED)
        raise NotImplementedError("{method} is not implemented")
""",
        "",
    ),
    (
        "\n\ndef add_{service}Servicer_to_server(servicer, server):\n    handlers = dict(\n",
        """\
        {method}=grpc.{kind}_rpc_method_handler(
            servicer.{method}, {request}.FromString, {response}.SerializeToString
        ),
""",
        """\
    )
    server.add_generic_rpc_handlers([grpc.method_handlers_generic_handler("{package}.{service}", handlers)])
""",
    ),
    (
        "\n\nclass {service}:\n",
        """\
    @staticmethod
    def {method}(request, target, *args, **kwargs):
        return grpc.experimental.{kind}(
            request, target, "/{package}.{service}/{method}",
            {request}.SerializeToString, {response}.FromString, *args, **kwargs
        )
""",
        "",
    ),
)


class GenerateMessages(BuildHookInterface[Any]):
    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        root = Path(self.root)
        in_sdist = root / "protobuf"
        protos = in_sdist if in_sdist.is_dir() else root.parent.parent / "proto/src/main/protobuf"
        files = compile_protos(protos, root / "src")
        classes = {
            f".{file.package}.{message.name}": f"{module(file.name)}.{message.name}"
            for file in files
            for message in file.message_type
        }
        for file in files:
            if file.package.startswith("byssus."):
                path = root / "src" / module(file.name).replace(".", "/")
                messages = MESSAGES.format(descriptor=file.SerializeToString())
                Path(f"{path}.py").write_text(header(file, *map(module, file.dependency)) + messages)
                stubs = "".join(stub(file, service, classes) for service in file.service)
                Path(f"{path}_grpc.py").write_text(header(file, "grpc", module(file.name)) + stubs)
        build_data["artifacts"].append("/src/byssus/*/v1/*_pb2*")


def compile_protos(protos: Path, target: Path) -> list[FileDescriptorProto]:
    """Writes the type hints, and returns the descriptors of the public files and their imports."""
    files = sorted(str(file) for file in protos.glob("byssus/*/v1/*.proto") if file.parts[-3] != "internal")
    with tempfile.TemporaryDirectory() as folder:
        descriptors = Path(folder) / "descriptors"
        options = [f"-I{protos}", f"--pyi_out={target}", f"-o{descriptors}", "--include_imports"]
        subprocess.run([sys.executable, "-m", "grpc_tools.protoc", *options, *files], check=True)
        return list(FileDescriptorSet.FromString(descriptors.read_bytes()).file)


def module(proto: str) -> str:
    return proto.removesuffix(".proto").replace("/", ".") + "_pb2"


def header(file: FileDescriptorProto, *imports: str) -> str:
    return f"# Generated from {file.name}. Do not edit.\n" + "".join(f"import {each}\n" for each in imports)


def stub(file: FileDescriptorProto, service: ServiceDescriptorProto, classes: dict[str, str]) -> str:
    names = {"package": file.package, "service": service.name}
    methods = [
        {
            "method": method.name,
            "kind": "_".join(
                "stream" if each else "unary" for each in (method.client_streaming, method.server_streaming)
            ),
            "request": classes[method.input_type],
            "response": classes[method.output_type],
        }
        for method in service.method
    ]
    return "".join(
        before.format(**names)
        + "".join(each.format(**names, **method) for method in methods)
        + after.format(**names)
        for before, each, after in SERVICE
    )
