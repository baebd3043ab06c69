import { html, nothing } from "lit";
import { proxyRefused } from "../../core/api.js";
import { count } from "../../core/format.js";
import { icon } from "../../ui/icons.js";
import { command } from "../../ui/parts.js";
import { findings, leaderOf, spareVoters } from "./findings.js";

/** @typedef {import("./findings.js").Finding} Finding */

/**
 * The banner that says whether all is well, and what to do if not.
 * @param {Api<"MemberReport">[]} reports
 * @param {Api<"RequestSample">[]} recent
 */
export function verdict(reports, recent) {
    const found = findings(reports, recent);
    if (found.length > 0 && found[0].tone !== "info") return banner(found[0].tone, found[0], found.slice(1));
    const spare = spareVoters(reports);
    const advice =
        reports.length === 1
            ? "The only member is serving. A cluster needs three members to survive the loss of one."
            : `All ${reports.length} members respond and are up to date, and ${leaderOf(reports)?.member?.name} is the leader. ` +
              (spare > 0
                  ? `The cluster can lose ${count(spare, "voter")} and keep serving.`
                  : "It needs three voters to survive the loss of one.");
    return banner("ok", { title: "The cluster is healthy", advice }, found);
}

/** The banner while the node that serves the console does not respond. An old verdict would mislead. */
export function unknownVerdict() {
    const advice = proxyRefused.value
        ? "The values below are out of date until you sign in to the reverse proxy."
        : "This node does not respond, so the values below are out of date. Open the console on another member, or query all members with this command.";
    return banner("warning", { title: "The state of the cluster is unknown", advice, command: "store status" }, []);
}

/**
 * @param {"ok" | "warning" | "error"} tone
 * @param {Omit<Finding, "tone">} main
 * @param {Finding[]} others
 */
function banner(tone, main, others) {
    return html`<section class="verdict ${tone}" aria-label="Cluster health">
        <div class="verdict-main">
            <span class="verdict-icon">${icon(tone)}</span>
            <div class="grow">
                <h2 aria-live="polite">${main.title}</h2>
                <p>${main.advice}</p>
            </div>
            ${main.command ? command(main.command) : nothing}
        </div>
        ${others.map(
            (finding) =>
                html`<div class="verdict-other ${finding.tone}">
                    ${icon(finding.tone)}
                    <div class="grow">
                        <h3>${finding.title}</h3>
                        <p>${finding.advice}</p>
                    </div>
                    ${finding.command ? command(finding.command) : nothing}
                </div>`,
        )}
    </section>`;
}
