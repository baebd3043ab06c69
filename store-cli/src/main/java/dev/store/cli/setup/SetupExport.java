package dev.store.cli.setup;

import com.google.gson.JsonObject;
import dev.store.api.v1.SetupExportRequest;
import dev.store.api.v1.SetupGrpc;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.error.ExitCode;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/** The {@code store setup export} command. */
@Command(
        name = "export",
        header = "Print the setup of the cluster as a file.",
        footer = {"", "Examples:", "  store setup export > setup.yaml", "  store setup export -n shop > shop.yaml"})
final class SetupExport extends CallCommand {
    SetupExport(Context context) {
        super(context);
    }

    static SetupFile read(BlockingClient client, String namespace) {
        SetupExportRequest request =
                SetupExportRequest.newBuilder().setNamespace(namespace).build();
        List<Section> sections = Stream.of(Section.values())
                .filter(section -> namespace.isEmpty() || section.hasNamespace())
                .toList();
        return new SetupFile(
                sections, client.unary(SetupGrpc.getExportMethod(), request).getItemsList(), namespace);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        JsonObject document =
                read(client, SetupCommands.selectedNamespace(this)).document();
        context.println(json() ? document.toString() : String.join("\n", YamlText.document(document)));
        return ExitCode.OK;
    }
}
