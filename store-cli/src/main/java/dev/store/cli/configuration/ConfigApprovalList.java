package dev.store.cli.configuration;

import dev.store.api.v1.ChangeRequest;
import dev.store.api.v1.ReviewGrpc;
import dev.store.api.v1.ReviewListRequest;
import dev.store.api.v1.ReviewListResponse;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.command.Listing;
import dev.store.cli.command.ReadFlags;
import dev.store.cli.print.Columns;
import dev.store.cli.print.Text;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code store config approval list} command: list the open change requests, newest first. */
@Command(name = "list", header = "List the open change requests, newest first.")
final class ConfigApprovalList extends CallCommand {
    private static final Columns<ChangeRequest> COLUMNS = new Columns<ChangeRequest>()
            .field(RequestText::fields)
            .cell("ID", request -> String.valueOf(request.getId()))
            .cell("STATE", RequestText::state)
            .cell("WHEN", request -> Text.time(request.getSubmittedAtMs()))
            .cell("WHO", request -> RequestText.person(request.getRequester(), request.getRequesterName()))
            .cell("CHANGE", RequestText::change)
            .cell("WHY", ChangeRequest::getComment)
            .flexible();

    @Option(names = "--closed", order = 1, description = "Also list approved, rejected and withdrawn requests.")
    boolean closed;

    @Mixin
    final ReadFlags read = new ReadFlags();

    ConfigApprovalList(Context context) {
        super(context);
    }

    @Override
    protected int run(BlockingClient client) throws IOException {
        ReviewListRequest.Builder request = ReviewListRequest.newBuilder()
                .setNamespace(namespace())
                .setRead(read.options())
                .setClosed(closed);
        List<ChangeRequest> all = new ArrayList<>();
        ReviewListResponse page;
        do {
            request.setBeforeId(all.isEmpty() ? 0 : all.get(all.size() - 1).getId());
            page = client.unary(ReviewGrpc.getListMethod(), request.build());
            all.addAll(page.getRequestsList());
        } while (page.getMore());
        Listing<ChangeRequest> requests = listing("requests", COLUMNS);
        requests.add(all);
        return requests.print(closed ? "no change requests" : "no open change requests");
    }
}
