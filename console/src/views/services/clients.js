// The clients of a service: its callers, and its instances as subscribers of configuration.
import { html, nothing } from "lit";
import { number, printable } from "../../core/format.js";
import { pager, table } from "../../ui/table.js";
import { stateBadge } from "./health.js";
import { card, tags } from "./parts.js";
import { configHref } from "./policies.js";

const INSTANCES_SHOWN = 8;

/** @param {import("./calls.js").Report} report */
export function callers(report) {
    const { rows, controls } = pager(report.callers, undefined, "callers");
    const list = table(
        "Callers",
        [
            { label: "Principal", cell: ({ identity }) => printable(identity?.principal || "anonymous") },
            { label: "Address", cell: ({ identity }) => identity?.address },
            {
                label: "Client",
                class: "wide",
                cell: ({ identity, xds_client }) =>
                    html`${printable(xds_client)} <small>${printable(identity?.user_agent ?? "")}</small>`,
            },
            { label: "Connections", class: "number", cell: (caller) => number(caller.count) },
        ],
        rows,
        (caller) => JSON.stringify([caller.identity, caller.xds_client]),
    );
    const none = html`<p class="card-body muted">
        ${report.caller_count ? `Your role may not see their names.` : "No client library or proxy subscribes to this service."}
    </p>`;
    return card(
        "Callers",
        rows.length ? html`${list}${controls}` : none,
        html`<small>Callers that poll, as through DNS, are not known</small>`,
    );
}

/**
 * The versions of configuration that instances run.
 * @param {Api<"ConfigInUse">[]} uses
 * @param {boolean} withInstances
 */
export function configuration(uses, withInstances) {
    if (!uses.length) return nothing;
    const { rows, controls } = pager(uses, undefined, "entries");
    const list = table(
        "Configuration versions",
        [
            {
                label: "Entry",
                cell: ({ key }) => key && html`<a href=${configHref(key, "rollout")}>${key.group}/${key.name}</a>`,
            },
            {
                label: "Runs",
                cell: ({ running_version, origin }) =>
                    html`${Number(running_version) ? `Version ${running_version}` : "None"}
                    ${Number(origin?.version) ? html`<small>(${origin?.version} in ${origin?.region})</small>` : nothing}`,
            },
            { label: "Status", class: "instance-health unlabelled", cell: rolloutState },
            withInstances && {
                label: "Instances",
                class: "wide",
                cell: ({ instances }) => tags(instances, "–", INSTANCES_SHOWN),
            },
        ],
        rows,
        ({ key, running_version, meant_version, failure }) =>
            JSON.stringify([key, running_version, meant_version, failure]),
    );
    return card("Configuration versions", html`${list}${controls}`);
}

/** @param {Api<"ConfigInUse">} use */
function rolloutState({ running_version, meant_version, failure }) {
    const target = Number(meant_version) ? `version ${meant_version}` : "the deletion";
    if (failure)
        return html`${stateBadge("error", `Has not applied ${target}`)}<small class="service-excerpt"
                >${failure}</small
            >`;
    return running_version === meant_version ? stateBadge("ok", "Up to date") : stateBadge("info", `Awaits ${target}`);
}
