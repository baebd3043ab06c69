// The cards that describe one node.
import { html, nothing } from "lit";
import { guard } from "lit/directives/guard.js";
import { toText } from "../../core/bytes.js";
import { hiddenTraits } from "../../core/characters.js";
import { duration, printable, size } from "../../core/format.js";
import { href, hrefWith, navigate } from "../../core/router.js";
import "../../ui/editor.js";
import { badge, copyButton, facts, time } from "../../ui/parts.js";
import { table } from "../../ui/table.js";
import { byteLength, chooseFormat, display, formatButtons, formatsOf } from "../keys/values.js";

/** In the order of ZooKeeper's bits. */
const PERMISSIONS = ["read", "write", "create", "delete", "admin"];

/**
 * A badge for any node but a persistent one.
 * @param {Api<"ZnodeInfo">} node
 */
export function typeBadge({ restricted, type, ttl_ms }) {
    if (restricted) return badge("warning", "restricted");
    if (type === "ZNODE_TYPE_EPHEMERAL") return badge("info", "ephemeral");
    if (type === "ZNODE_TYPE_CONTAINER") return badge("neutral", "container");
    return type === "ZNODE_TYPE_TTL" ? badge("neutral", `TTL ${duration(ttl_ms)}`) : nothing;
}

/** @param {Api<"ZnodeStatus">} stat */
export function statCard(stat) {
    const owner = stat.ephemeral_owner;
    const session = html`<a class="mono" href=${href("keys", { lease: owner })}>${hex(owner)}</a>`;
    return html`<section class="card card-body znode-stat" aria-label="Stat">
        ${facts([
            ["Session", owner === "0" ? undefined : session],
            ["Modified", time(stat.mtime_ms)],
            ["Created", time(stat.ctime_ms)],
            ["Data version", stat.version],
            ["Child version", stat.cversion],
            ["ACL version", stat.aversion],
            ["cZxid", hex(stat.czxid)],
            ["mZxid", hex(stat.mzxid)],
            ["pZxid", hex(stat.pzxid)],
        ])}
    </section>`;
}

/**
 * ZooKeeper's tools and logs print sessions and zxids in this form.
 * @param {string} id
 */
function hex(id) {
    return `0x${BigInt.asUintN(64, BigInt(id)).toString(16)}`;
}

/**
 * @param {string | undefined} data in Base64; undefined for null
 * @param {string | undefined} wanted the format that the URL names
 */
export function dataCard(data, wanted) {
    return guard([data, wanted], () => {
        if (!data)
            return html`<section class="card card-body row" aria-label="Data">
                <h2>Data</h2>
                <span class="muted">${data === undefined ? "null" : "empty (0 bytes)"}</span>
            </section>`;
        const formats = formatsOf(data);
        const format = chooseFormat(formats, wanted);
        const text = toText(data);
        const traits = text === undefined ? ["not UTF-8"] : hiddenTraits(text);
        return html`<section class="card" aria-label="Data">
            <div class="card-header">
                <div class="row">
                    <h2>Data</h2>
                    <span class="muted">${[size(byteLength(data)), ...traits].join(" · ")}</span>
                </div>
                <div class="row">
                    ${text ? copyButton(text, "Copy data") : nothing}
                    ${formatButtons(formats, format, (as) => navigate(hrefWith({ as }), { replace: true }))}
                </div>
            </div>
            <store-editor
                readonly
                label="Data"
                format=${format === "json" ? "json" : "text"}
                .value=${display(data, format)}
            ></store-editor>
        </section>`;
    });
}

/** @param {Api<"ZnodeAclEntry">[]} acl */
export function aclCard(acl) {
    /** @type {import("../../ui/table.js").Column<Api<"ZnodeAclEntry">>[]} */
    const columns = [
        { label: "Identity", cell: ({ scheme, id }) => html`<code>${printable(`${scheme}:${id}`)}</code>` },
        {
            label: "Permissions",
            cell: ({ permissions }) => PERMISSIONS.filter((_, bit) => permissions & (1 << bit)).join(", ") || "none",
        },
    ];
    return html`<section class="card" aria-label="ACL">
        <div class="card-header"><h2>ACL</h2></div>
        ${table("ACL entries", columns, acl, (entry) => entry)}
    </section>`;
}
