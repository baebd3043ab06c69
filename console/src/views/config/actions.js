// The dialogs that change an entry without the editor. Each names the version that it has shown to the user.
import { html, nothing } from "lit";
import { call } from "../../core/api.js";
import { count } from "../../core/format.js";
import { openDialog } from "../../ui/dialog.js";
import { notice } from "../../ui/parts.js";
import { toast } from "../../ui/toast.js";
import { hasReason, loadHead, loadVersion, pathOf, PROXY_GROUPS } from "./entry.js";
import { attribution, contentDiff, reasonFields, ruleFields, ruleOf } from "./forms.js";
import { confirmHarms } from "./protection.js";
import { approvalNotice, Writer } from "./writer.js";

/** @typedef {{namespace: string, key: import("./entry.js").Key}} Target */

/**
 * @param {Target} target
 * @param {string} version
 */
export async function rollBack(target, version) {
    const { namespace, key } = target;
    const old = await loadVersion(namespace, key, version);
    let head = await loadHead(namespace, key);
    const approval = await approvalNotice(target);
    const restore = head.version === "0";
    return openDialog({
        title: restore ? `Restore version ${version}?` : `Roll back to version ${version}?`,
        wide: true,
        confirm: restore ? "Restore" : "Roll back",
        body: () =>
            html`<p>
                    Version ${version} of <strong>${pathOf(key)}</strong> is published again as a new version, and all
                    subscribers receive it.
                </p>
                ${contentDiff(head.version === "0" ? `Version ${version}` : `Changes to version ${head.version}`, head, old, head.version === "0")}
                ${approval} ${reasonFields()}`,
        submit: async (values) => {
            try {
                const request = {
                    ...target,
                    to_version: version,
                    expected_version: head.newest,
                    ...attribution(values),
                };
                const published = await new Writer().send("config/rollback", request);
                if (!published) return true;
                const [outcome] = published.outcomes;
                toast(
                    outcome.changed
                        ? `Published version ${version} again as version ${outcome.version}.`
                        : "The entry already has this content.",
                );
                return true;
            } catch (failure) {
                if (!hasReason(failure, "VERSION_CONFLICT")) throw failure;
                head = await loadHead(namespace, key);
                throw new Error(
                    "Nothing was published, because the entry has just changed. Review the new diff, and try again.",
                    { cause: failure },
                );
            }
        },
    });
}

/**
 * @param {Target} target
 * @param {string} version the newest version
 */
export async function deleteEntry(target, version) {
    const [{ receipts }, references] = await Promise.all([call("config/receipts", target), referenceWarning(target)]);
    const approval = await approvalNotice(target);
    const affected = PROXY_GROUPS.includes(target.key.group)
        ? "Proxies and clients stop applying it at once, which can interrupt traffic."
        : `It has ${count(receipts.length, "subscriber")} with an id. Every subscriber loses its values at once.`;
    return openDialog({
        title: `Delete ${pathOf(target.key)}?`,
        confirm: "Delete",
        danger: true,
        body: () =>
            html`<p>${affected}</p>
                ${references}
                <p class="muted">The history stays, so you can restore a version later.</p>
                ${approval} ${reasonFields()}`,
        submit: async (values) => {
            const deletions = [{ key: target.key, expected_version: version }];
            const request = { namespace: target.namespace, deletions, ...attribution(values) };
            if (await new Writer().send("config/delete", request)) toast(`Deleted ${pathOf(target.key)}.`);
            return true;
        },
    });
}

/**
 * Names the entries that use an entry.
 * @param {Target} target
 */
async function referenceWarning(target) {
    const { used_by: users, hidden_users: hidden } = await call("config/references", target);
    const names = users.slice(0, 10).map((user) => pathOf(user.key));
    if (users.length > 10) names.push("others");
    if (hidden) names.push(`${count(hidden, "entry", "entries")} that you may not read`);
    return names.length
        ? notice("warning", `This entry is used by ${names.join(", ")}. Reads that need it will fail.`)
        : nothing;
}

/**
 * Promotes or aborts a canary release.
 * @param {Target} target
 * @param {Api<"ConfigGray">} canary
 * @param {boolean} promote
 */
export async function endCanary(target, canary, promote) {
    const { version, newest_version: newest } = canary;
    const [stable, tested] = await Promise.all(
        [newest, version].map((number) => loadVersion(target.namespace, target.key, number)),
    );
    const { receipts, rejected_by: rejected } = await call("config/receipts", target);
    const approval = promote ? await approvalNotice(target, true) : nothing;
    const selected = receipts.filter((receipt) => receipt.meant_version === version);
    const failing = selected.filter((receipt) => receipt.failure).map((receipt) => receipt.instance?.id);
    const failed = new Set([...failing, ...rejected]).size;
    const effect = promote
        ? `Version ${version} goes to all subscribers, including ${receipts.length - selected.length} outside the canary release.`
        : `The canary release ends for ${count(selected.length, "subscriber")}. ${newest === "0" ? "The entry has no other version, so it disappears." : `Version ${newest} applies again.`}`;
    const [before, after] = promote ? [stable, tested] : [tested, stable];
    return openDialog({
        title: promote ? `Promote version ${version}?` : `Abort the canary release of version ${version}?`,
        wide: true,
        confirm: promote ? "Promote" : "Abort release",
        danger: !promote,
        body: () =>
            html`<p>
                    ${PROXY_GROUPS.includes(target.key.group) ? `All proxies and clients will apply version ${after.version}.` : effect}
                </p>
                ${promote && failed ? notice("warning", `${count(failed, "subscriber")} could not apply this version.`) : nothing}
                ${contentDiff("Changes", before, after, newest === "0")} ${approval} ${reasonFields()}`,
        submit: async (values) => {
            const request = { ...target, expected_version: version, ...attribution(values) };
            if (!promote) {
                await confirmHarms((allow) => call("config/abort-gray", { ...request, allow }));
                toast("Aborted the canary release.");
            } else if (await new Writer().send("config/promote-gray", request)) toast(`Promoted version ${version}.`);
            return true;
        },
    });
}

/**
 * @param {Target} target
 * @param {Api<"ConfigGray">} canary
 */
export async function changeRule(target, canary) {
    const approval = await approvalNotice(target, true);
    return openDialog({
        title: `Change who gets version ${canary.version}`,
        wide: true,
        confirm: "Change rule",
        body: () => html`${ruleFields(canary.rule)} ${approval} ${reasonFields()}`,
        submit: async (values) => {
            const request = {
                ...target,
                rule: ruleOf(values),
                expected_gray_version: canary.version,
                ...attribution(values),
            };
            if (await new Writer().send("config/start-gray", request)) toast("Changed the rule.");
            return true;
        },
    });
}
