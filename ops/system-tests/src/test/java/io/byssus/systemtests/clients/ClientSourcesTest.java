package io.byssus.systemtests.clients;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.testkit.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the public protos and the Python package with their own tools. */
@Tag("slow")
final class ClientSourcesTest {
  @TempDir private Path folder;

  @Test
  void thePublicProtosAreSelfContainedAndCompatibleWithReleases3To5() throws Exception {
    ClientTools.writeProtos(folder);
    assertFalse(Files.exists(folder.resolve("protos/byssus/internal")));
    ClientTools.run(
        folder,
        """
        rules='{"version": "v2", "lint": {"use": ["BASIC"]}, "breaking": {"use": ["WIRE_JSON"]}}'
        cd protos
        buf lint --config "$rules"
        for release in 7d6f1294 67ff5257 e542dc98; do
          mkdir "../$release"
          git -C "$ROOT" archive "$release:proto/src/main/protobuf" | tar -x -C "../$release"
          buf breaking --config "$rules" --against "../$release"
        done
        test -z "$(grep -rL 'option go_package' .)"
        """);
  }

  @Test
  void thePythonPackageIsLintedAndTyped() throws Exception {
    ClientTools.run(
        folder,
        """
        cd "$ROOT/client-sdk/python"
        unset PYTHONPATH
        byssus-python -m ruff check
        byssus-python -m ruff format --check
        byssus-python -m mypy
        """);
  }

  @Test
  void thePythonPackageWorksWithItsOldestDependenciesAndAfterForks() throws Exception {
    Program.PYTHON310.require();
    ClientTools.run(
        folder,
        """
        byssus-python310 - << 'END'
        import importlib.metadata, sys, grpc, google.protobuf
        package = importlib.metadata.metadata("byssus")
        assert package["Requires-Python"] == ">=%d.%d" % sys.version_info[:2]
        for name, module in (("grpcio", grpc), ("protobuf", google.protobuf)):
            limits = [each for each in package.get_all("Requires-Dist") if each.startswith(name)]
            assert limits == [name + ">=" + module.__version__.rpartition(".")[0]], limits
        END
        byssus-python310 "$ROOT/client-sdk/python/tests/test_runtime.py"
        byssus-python "$ROOT/client-sdk/python/tests/test_runtime.py"
        byssus-python310 "$ROOT/client-sdk/python/tests/test_numbers.py"
        """);
  }

  @Test
  void thePythonPackageInstallsFromAGitUrl() throws Exception {
    String imported =
        ClientTools.run(
            folder,
            ClientTools.PIP
                + """
                . "git+file://$ROOT#subdirectory=client-sdk/python"
                PYTHONPATH= byssus-python -c 'import byssus.admin.v1.admin_pb2_grpc; print(byssus.__file__)'
                """);
    assertTrue(imported.contains(folder.getFileName() + "/byssus/__init__.py"), imported);
  }
}
