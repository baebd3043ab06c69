import { html, nothing } from "lit";
import { call } from "../../core/api.js";
import { count, duration, size } from "../../core/format.js";
import { can } from "../../core/session.js";
import { openDialog } from "../../ui/dialog.js";
import { badge } from "../../ui/parts.js";
import { table } from "../../ui/table.js";
import { toast } from "../../ui/toast.js";
import { LAG_LIMIT, leaderOf } from "./findings.js";

/** @typedef {Api<"MemberReport">} Report */

/** The thresholds at which a member itself begins to warn. */
const LOW_DISK_BYTES = 2 ** 30;
const EXPIRY_WARNING_MS = 30 * 86_400_000;
const FULL_MEMORY_SHARE = 0.8;

/**
 * The table of members.
 * @param {Api<"ClusterStatusResponse">} cluster
 * @param {() => void} refresh
 */
export function members(cluster, refresh) {
    const leader = leaderOf(cluster.members)?.member?.name;
    /** @type {(cell: (status: Api<"StatusResponse">) => unknown) => (report: Report) => unknown} */
    const ifUp = (cell) => (report) => (report.status ? cell(report.status) : html`<span class="muted">–</span>`);
    return table(
        "Members",
        [
            { label: "Member", cell: (report) => identity(report, cluster.header?.member_id) },
            { label: "Role", cell: role },
            { label: "Lag", cell: (report) => ifUp(() => lag(Number(report.member?.lag_entries)))(report) },
            { label: "Disk", cell: ifUp(disk) },
            { label: "Memory budget", cell: ifUp(memory) },
            { label: "Certificate", cell: ifUp((status) => certificate(status, Number(cluster.now_ms))) },
            {
                label: "Version",
                cell: ifUp((status) =>
                    twoLines(status.version, `up ${duration(1000 * Math.max(1, Number(status.uptime_seconds)))}`),
                ),
            },
            can("manage", "cluster") &&
                cluster.members.length > 1 && {
                    label: "Actions",
                    hideLabel: true,
                    class: "actions",
                    cell: (report) => transferButton(report, leader, refresh),
                },
        ],
        cluster.members,
        (report) => report.member?.name,
    );
}

/**
 * @param {unknown} main
 * @param {unknown} detail
 */
function twoLines(main, detail, tone = "") {
    return html`<div class=${tone}>${main}</div>
        <small>${detail}</small>`;
}

/**
 * @param {Report} report
 * @param {string | undefined} servingId
 */
function identity({ member }, servingId) {
    const serving = member?.id === servingId ? html`<span class="tag">this node</span>` : nothing;
    return twoLines(html`<strong>${member?.name}</strong> ${serving}`, member?.client_endpoint);
}

/** @param {Report} report */
function role({ member }) {
    if (member?.being_replaced) return badge("warning", "Being replaced");
    if (!member?.reachable) return html`<span title=${member?.error ?? ""}>${badge("error", "Unreachable")}</span>`;
    if (member.role === "MEMBER_ROLE_LEADER") return badge("info", "Leader");
    if (member.role === "MEMBER_ROLE_FOLLOWER") return badge("neutral", "Follower");
    if (member.role === "MEMBER_ROLE_LEARNER") return badge("neutral", "Learner");
    return badge("warning", member.role === "MEMBER_ROLE_CANDIDATE" ? "Candidate" : "Starting");
}

/** @param {number} entries */
function lag(entries) {
    return html`<span class="nowrap ${entries > LAG_LIMIT ? "text-warning" : ""}"
        >${entries ? count(entries, "entry", "entries") : "None"}</span
    >`;
}

/** @param {Api<"StatusResponse">} status */
function disk({ storage, log }) {
    const free = Number(storage?.free_bytes);
    const used = Number(storage?.db_size_bytes) + Number(log?.log_bytes) + Number(log?.snapshot_bytes);
    const tone = storage?.full ? "text-error" : free && free < LOW_DISK_BYTES ? "text-warning" : "";
    return twoLines(free || storage?.full ? `${size(free)} free` : "Unknown", `${size(used || 0)} used`, tone);
}

/**
 * Shows the fullest budget, because that one rejects requests first.
 * @param {Api<"StatusResponse">} status
 */
function memory(status) {
    const shares = status.memory.map((budget) => ({
        ...budget,
        share: Number(budget.held_bytes) / Number(budget.max_bytes) || 0,
    }));
    const fullest = shares.sort((a, b) => b.share - a.share).at(0);
    if (!fullest) return "Unknown";
    const percent = Math.min(100, Math.round(100 * fullest.share));
    const detail = `${fullest.of}: ${size(fullest.held_bytes)} of ${size(fullest.max_bytes)}`;
    return html`<div class="budget" title=${detail}>
        <span class="budget-bar ${fullest.share >= FULL_MEMORY_SHARE ? "warning" : "info"}"
            ><span .style=${`width: ${percent}%`}></span
        ></span>
        ${percent}%<span class="sr-only">, ${detail}</span>
    </div>`;
}

/**
 * @param {Api<"StatusResponse">} status
 * @param {number} now
 */
function certificate({ tls }, now) {
    const expiry = Number(tls?.expires_at_ms);
    if (!expiry) return html`<span class="muted">TLS is off</span>`;
    const left = expiry - now;
    const tone = left <= 0 ? "text-error" : left < EXPIRY_WARNING_MS ? "text-warning" : "";
    return twoLines(
        left <= 0 ? "Expired" : `${duration(left)} left`,
        new Date(expiry).toISOString().slice(0, 10),
        tone,
    );
}

/**
 * @param {Report} report
 * @param {string | undefined} leader
 * @param {() => void} refresh
 */
function transferButton({ member }, leader, refresh) {
    if (!leader || member?.role !== "MEMBER_ROLE_FOLLOWER" || member.being_replaced) return nothing;
    const transfer = async () => {
        const result = await openDialog({
            title: `Make ${member.name} the leader?`,
            body: () =>
                html`<p>
                    <strong>${leader}</strong> hands leadership to <strong>${member.name}</strong>. Writes in all
                    namespaces wait during the transfer, usually for less than a second. Leases and locks stay valid.
                </p>`,
            confirm: "Transfer leadership",
            submit: () => call("cluster/transfer-leadership", { name: member.name }),
        });
        if (result) toast(`${result.leader} is the leader now.`);
        refresh();
    };
    return html`<button class="small" aria-label="Make leader: ${member.name}" @click=${transfer}>Make leader</button>`;
}
