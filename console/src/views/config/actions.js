// The dialogs that change an entry without the editor. Each write names the version that its dialog shows.
import { html, nothing } from "lit";
import { call } from "../../core/api.js";
import { count } from "../../core/format.js";
import { field, notice } from "../../ui/parts.js";
import { toast } from "../../ui/toast.js";
import { loadHead, loadHistory, loadVersion, pathOf, PROXY_GROUPS } from "./entry.js";
import { contentDiff, describeRule, detailsDiff, ruleFields, ruleOf } from "./forms.js";
import { labelLines, labelProblem, parseLabels } from "./labels.js";
import { confirmWrite } from "./writer.js";

/** @typedef {{namespace: string, key: import("./entry.js").Key}} Target */

const USERS_SHOWN = 10;

/**
 * @param {Target} target
 * @param {string} version
 */
export async function rollBack(target, version) {
    const { namespace, key } = target;
    const old = await loadVersion(namespace, key, version);
    const restore = (await loadHead(namespace, key)).version === "0";
    const written = await confirmWrite({
        target,
        title: restore ? `Restore version ${version}?` : `Roll back to version ${version}?`,
        confirm: restore ? "Restore" : "Roll back",
        prepare: async () => {
            const head = await loadHead(namespace, key);
            const absent = head.version === "0";
            return {
                write: {
                    method: "config/rollback",
                    request: { key, to_version: version, expected_version: head.newest },
                },
                basis: head.version,
                show: () =>
                    html`<p>
                            Version ${version} of <strong>${pathOf(key)}</strong> is published again as a new version,
                            and all subscribers receive it.
                        </p>
                        ${contentDiff(absent ? `Version ${version}` : `Changes to version ${head.version}`, head, old, absent)}`,
            };
        },
    });
    if (written?.changed) toast(`Published version ${version} again as version ${written.version}.`);
    return written;
}

/**
 * Changes the description and the labels of a secret, whose content the user need not see.
 * @param {Target} target
 */
export async function editDetails(target) {
    const { namespace, key } = target;
    const opened = await loadHead(namespace, key);
    const written = await confirmWrite({
        target,
        title: `Description and labels of ${pathOf(key)}`,
        confirm: "Publish",
        inputs: () =>
            html`${field("Description", html`<textarea name="description" rows="2" .defaultValue=${opened.description}></textarea>`)}
            ${field("Labels", html`<textarea name="labels" rows="2" spellcheck="false" placeholder="One name=value on each line" .defaultValue=${labelLines(opened.labels).join("\n")}></textarea>`)}`,
        prepare: async (values) => {
            const { newest, description, labels } = await loadHead(namespace, key);
            const problem = labelProblem(String(values.get("labels")));
            if (problem) throw new Error(problem);
            const details = {
                description: String(values.get("description")),
                labels: parseLabels(String(values.get("labels"))),
            };
            const shown = { text: "", format: opened.format };
            return {
                write: {
                    method: "config/rollback",
                    request: { key, to_version: newest, expected_version: newest, details },
                },
                basis: newest,
                show: () =>
                    html`<p>The secret content of version ${newest} stays as it is.</p>
                        ${detailsDiff({ ...shown, description, labels }, { ...shown, ...details })}`,
            };
        },
    });
    if (written?.changed) toast(`Published version ${written.version}.`);
    return written;
}

/** @param {Target} target */
export async function deleteEntry(target) {
    const { key } = target;
    const written = await confirmWrite({
        target,
        title: `Delete ${pathOf(key)}?`,
        confirm: "Delete",
        danger: true,
        prepare: async () => {
            const [{ newest_version: version }, { receipts }, users] = await Promise.all([
                loadHistory({ ...target, limit: 1 }),
                call("config/receipts", target),
                usersOf(target),
            ]);
            const affected = PROXY_GROUPS.includes(key.group)
                ? "Proxies and clients stop applying it at once, which can interrupt traffic."
                : `It has ${count(receipts.length, "subscriber")} with an id. Every subscriber loses its values at once.`;
            return {
                write: { method: "config/delete", request: { deletions: [{ key, expected_version: version }] } },
                basis: [version, users],
                show: () =>
                    html`<p>The entry is at version ${version}. ${affected}</p>
                        ${users ? notice("warning", `This entry is used by ${users}.`) : nothing}
                        <p class="muted">The history stays, so you can restore a version later.</p>`,
            };
        },
    });
    if (written?.changed) toast(`Deleted ${pathOf(key)}.`);
    return written;
}

/**
 * Names the entries that use an entry.
 * @param {Target} target
 */
async function usersOf(target) {
    const { used_by: users, hidden_users: hidden } = await call("config/references", target);
    const names = users.slice(0, USERS_SHOWN).map((user) => pathOf(user.key));
    if (users.length > USERS_SHOWN) names.push("others");
    if (hidden) names.push(`${count(hidden, "entry", "entries")} that you may not read`);
    return names.join(", ");
}

/**
 * Promotes or aborts a canary release.
 * @param {Target} target
 * @param {Api<"ConfigGray">} canary
 * @param {boolean} promote
 */
export async function endCanary(target, canary, promote) {
    const { namespace, key } = target;
    const { version, newest_version: newest } = canary;
    const [stable, tested] = await Promise.all([newest, version].map((number) => loadVersion(namespace, key, number)));
    const [before, after] = promote ? [stable, tested] : [tested, stable];
    const written = await confirmWrite({
        target,
        title: promote ? `Promote version ${version}?` : `Abort the canary release of version ${version}?`,
        confirm: promote ? "Promote" : "Abort release",
        danger: !promote,
        prepare: async () => {
            const { receipts } = await call("config/receipts", target);
            const selected = receipts.filter((receipt) => receipt.meant_version === version).length;
            const effect = PROXY_GROUPS.includes(key.group)
                ? `All proxies and clients will apply version ${after.version}.`
                : promote
                  ? `Version ${version} goes to all subscribers, including ${receipts.length - selected} outside the canary release.`
                  : `The canary release ends for ${count(selected, "subscriber")}. ${newest === "0" ? "The entry has no other version, so it disappears." : `Version ${newest} applies again.`}`;
            return {
                write: {
                    method: promote ? "config/promote-gray" : "config/abort-gray",
                    request: { key, expected_version: version },
                },
                show: () =>
                    html`<p>${effect}</p>
                        ${contentDiff("Changes", before, after, newest === "0")}`,
            };
        },
    });
    if (written?.changed) toast(promote ? `Promoted version ${version}.` : "Aborted the canary release.");
    return written;
}

/**
 * @param {Target} target
 * @param {Api<"ConfigGray">} canary
 */
export async function changeRule(target, canary) {
    const written = await confirmWrite({
        target,
        title: `Change who gets version ${canary.version}`,
        confirm: "Change rule",
        inputs: () => ruleFields(canary.rule),
        prepare: async (values) => {
            const request = { key: target.key, rule: ruleOf(values), expected_gray_version: canary.version };
            const current = describeRule((await loadHistory({ ...target, limit: 1 })).gray?.rule);
            return {
                write: { method: "config/start-gray", request },
                basis: current,
                show: () =>
                    html`<p>
                        This replaces the rule ${current.map((part) => html`<span class="tag">${part}</span> `)}
                    </p>`,
            };
        },
    });
    if (written?.changed) toast("Changed the rule.");
    return written;
}
