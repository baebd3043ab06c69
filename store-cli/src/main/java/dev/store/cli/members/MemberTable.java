package dev.store.cli.members;

import dev.store.api.v1.Member;
import dev.store.cli.command.Context;
import dev.store.cli.command.Listing;
import dev.store.cli.print.Columns;
import dev.store.cli.print.Text;
import java.io.IOException;
import java.util.List;

/** Prints the member list, for {@code store member list} and after each membership change. */
final class MemberTable {
    private static final Columns<Member> COLUMNS = new Columns<Member>()
            .field((json, member) -> json.id("id", member.getId()))
            .text("NAME", "name", Member::getName)
            .text("ROLE", "role", member -> RaftRoles.name(member.getRole()))
            .field((json, member) -> json.field("reachable", member.getReachable()))
            .text("CLIENT", "client_endpoint", Member::getClientEndpoint)
            .text("RAFT", "raft_endpoint", Member::getRaftEndpoint)
            .field((json, member) -> json.field("applied_index", member.getAppliedIndex()))
            .number("REVISION", "revision", Member::getRevision)
            .onlyIf(Member::getReachable)
            .number("LAG", "lag_entries", Member::getLagEntries)
            .onlyIf(Member::getReachable)
            .number("SIZE", "db_size_bytes", Member::getDbSizeBytes, Text::bytes)
            .onlyIf(Member::getReachable)
            .field((json, member) -> json.field("version", member.getVersion()).field("error", member.getError()))
            .field((json, member) -> json.field("being_replaced", member.getBeingReplaced()))
            .cell("NOTE", MemberTable::note)
            .flexible();

    private MemberTable() {}

    private static String note(Member member) {
        String note = member.getReachable() ? "" : "not responding: " + member.getError();
        if (!member.getBeingReplaced()) {
            return note;
        }
        return "replacement in progress, no vote yet" + (note.isEmpty() ? "" : "; " + note);
    }

    static int print(Context context, boolean inJson, List<Member> members) throws IOException {
        Listing<Member> listing = new Listing<>(context, inJson, "members", COLUMNS);
        listing.add(members);
        return listing.print("no members");
    }
}
