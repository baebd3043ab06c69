// Judges the status of the members: whether all is well, and what to do if not.
import { count, number, shellQuote } from "../../core/format.js";

/** @typedef {Api<"MemberReport">} Report */

/**
 * @typedef {object} Finding
 * @property {"error" | "warning" | "info"} tone
 * @property {string} title
 * @property {string} advice
 * @property {string} [command]
 */

/** The members report at slightly different times, so a busy cluster always shows some lag. */
export const LAG_LIMIT = 1000;

/** Failed requests are reported if they are at least this share of the last 30 seconds. */
const ERROR_SHARE = 0.02;

/**
 * Advice for the problems that members report as text. The first matching pattern applies.
 * @type {{pattern: RegExp, title: string, command?: string}[]}
 */
const PROBLEMS = [
    { pattern: /^catching up/, title: "Still catching up", command: "store member list" },
    { pattern: /^clock/, title: "The clocks differ", command: "date -u" },
    { pattern: /^disk: a sync has not/, title: "The disk hangs", command: "store status" },
    { pattern: /^disk: a sync takes/, title: "The disk is slow", command: "store status" },
    { pattern: /^damaged files/, title: "Files are damaged", command: "store status" },
    { pattern: /belongs to another history/, title: "A second cluster was met", command: "store status" },
    { pattern: /^network:/, title: "The network has a fault", command: "store status" },
    { pattern: /^disk/, title: "Disk space is low", command: "store status" },
    {
        pattern: /certificate|revocation list|^tls\./,
        title: "A certificate needs attention",
        command: "store status -o json",
    },
    { pattern: /^memory/, title: "A memory budget is nearly used up", command: "store status -o json" },
];

/**
 * @param {Report[]} reports
 * @param {Api<"RequestSample">[]} recent the samples of all members from the last 30 seconds
 * @returns {Finding[]} the most severe first
 */
export function findings(reports, recent) {
    const order = ["error", "warning", "info"];
    return [
        ...availability(reports),
        ...reports.flatMap(memberState),
        ...reportedProblems(reports),
        ...failedRequests(recent),
        ...versions(reports),
    ].sort((a, b) => order.indexOf(a.tone) - order.indexOf(b.tone));
}

/** @param {Report[]} reports */
export function leaderOf(reports) {
    const leaders = reports.filter((report) => report.member?.role === "MEMBER_ROLE_LEADER");
    // A deposed leader may not know yet.
    return leaders.sort((a, b) => Number(b.status?.header?.raft_term) - Number(a.status?.header?.raft_term)).at(0);
}

/**
 * How many more voters may fail before writes stop; negative if there is no quorum.
 * @param {Report[]} reports
 */
export function spareVoters(reports) {
    const voters = reports.filter((report) => report.member?.role !== "MEMBER_ROLE_LEARNER");
    const serving = voters.filter((report) => report.member?.reachable && !report.member.being_replaced);
    return serving.length - (Math.floor(voters.length / 2) + 1);
}

/** @param {Report[]} reports */
function names(reports) {
    return new Intl.ListFormat("en").format(reports.map((report) => report.member?.name ?? ""));
}

/**
 * @param {Report[]} reports
 * @returns {Finding[]}
 */
function availability(reports) {
    const down = reports.filter((report) => !report.member?.reachable && !report.member?.being_replaced);
    const spare = spareVoters(reports);
    const local = reports.every((report) => /^(127\.|localhost:|\[::1])/.test(report.member?.client_endpoint ?? ""));
    const command = local ? "store cluster start" : "sudo systemctl start store";
    const subject = `${names(down)} ${down.length === 1 ? "is" : "are"} not responding`;
    const start = down.length === 1 ? "Start the member again" : "Start the members again";
    const where = local ? "" : " on each machine, or check the network";
    if (spare < 0) {
        const advice = `${down.length ? `${subject}. ` : ""}Writes need a majority of the voters. ${start}${where}. If their data is lost, restore the cluster from a surviving member or a snapshot.`;
        return [{ tone: "error", title: "The cluster has no quorum", advice, command }];
    }
    /** @type {Finding[]} */
    const found = [];
    if (!leaderOf(reports)) {
        const advice =
            "Writes wait for the election, which takes seconds. If it takes longer, check that the members can reach each other's Raft ports.";
        found.push({ tone: "error", title: "The cluster has no leader", advice, command: "store status" });
    }
    if (down.length) {
        const margin = spare === 0 ? "but one more failure stops writes" : `and can lose ${count(spare, "more voter")}`;
        const advice = `The cluster keeps serving, ${margin}. ${start}${where}. After the loss of a disk, start with an empty data directory.`;
        found.push({ tone: "warning", title: subject, advice, command });
    }
    return found;
}

/**
 * @param {Report} report
 * @returns {Finding[]}
 */
function memberState({ member, status }) {
    if (!member) return [];
    const { name } = member;
    if (member.being_replaced) {
        const advice = "It votes again once it has received the data. No action is needed.";
        return [{ tone: "warning", title: `${name} is being replaced`, advice }];
    }
    if (status?.storage?.full) {
        const advice =
            "Writes that need space fail while it leads, or while most disks are full. Enlarge the disk, or delete keys and then compact the history up to the revision of the deletion.";
        return [
            {
                tone: "error",
                title: `The disk of ${name} is full`,
                advice,
                command: "store compact REVISION --physical",
            },
        ];
    }
    if (Number(member.lag_entries) > LAG_LIMIT) {
        const advice = `It trails the leader by ${number(member.lag_entries)} log entries. If the lag does not shrink, check its disk, CPU and network.`;
        return [{ tone: "warning", title: `${name} is behind`, advice, command: "store member list" }];
    }
    if (member.reachable && member.role === "MEMBER_ROLE_LEARNER") {
        const advice = "It serves clients as a read replica, and does not vote unless you promote it.";
        return [
            {
                tone: "info",
                title: `${name} is a learner`,
                advice,
                command: `store member promote ${shellQuote(name)}`,
            },
        ];
    }
    return [];
}

/**
 * One finding for each text, with the members that report it.
 * @param {Report[]} reports
 * @returns {Finding[]}
 */
function reportedProblems(reports) {
    const texts = new Set(reports.flatMap((report) => report.status?.problems ?? []));
    if (!leaderOf(reports) || spareVoters(reports) < 0) texts.delete("no leader is known");
    return [...texts].map((text) => {
        const known = PROBLEMS.find(({ pattern }) => pattern.test(text));
        const where = names(reports.filter((report) => report.status?.problems.includes(text)));
        const title = `${known?.title ?? "A problem was reported"} on ${where}`;
        const named = /"(store [^"]+)"/.exec(text)?.[1];
        return { tone: "warning", title, advice: text, command: named ?? (known ? known.command : "store status") };
    });
}

/**
 * @param {Api<"RequestSample">[]} recent
 * @returns {Finding[]}
 */
function failedRequests(recent) {
    const requests = recent.reduce((sum, sample) => sum + Number(sample.requests_per_second), 0);
    const errors = recent.reduce((sum, sample) => sum + Number(sample.errors_per_second), 0);
    // One or two failures on an idle cluster are not worth an alarm.
    if (errors < 1 || errors < requests * ERROR_SHARE) return [];
    const title = `${Math.min(100, Math.round((100 * errors) / requests))}% of recent requests failed`;
    const advice =
        "They timed out, found no leader or exceeded a limit or a quota. The clients' errors name the cause.";
    return [{ tone: "warning", title, advice }];
}

/**
 * @param {Report[]} reports
 * @returns {Finding[]}
 */
function versions(reports) {
    const running = new Set(reports.flatMap((report) => report.status?.version ?? []));
    if (running.size < 2) return [];
    const advice = `They run ${[...running].join(" and ")}. New features stay off until all members are upgraded.`;
    return [{ tone: "info", title: "The members run different versions", advice }];
}
