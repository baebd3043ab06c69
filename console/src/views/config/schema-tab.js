import { html, nothing } from "lit";
import { call } from "../../core/api.js";
import { toText } from "../../core/bytes.js";
import { shellQuote } from "../../core/format.js";
import { Query } from "../../core/query.js";
import { canReadAll } from "../../core/session.js";
import { empty, loaded, notice, time } from "../../ui/parts.js";
import { EntryPart } from "./entry-part.js";

/** The schemas that an entry must satisfy: that of its group, and its own. */
class SchemaTab extends EntryPart {
    #schemas = new Query(
        this,
        () => (this.#readable ? this.target : undefined),
        async ({ namespace, key }, signal) => {
            const { schemas } = await call("config/list-schemas", { namespace, group: key.group }, { signal });
            return schemas.filter((schema) => schema.name === "" || schema.name === key.name);
        },
        { everyMs: 5000 },
    );

    get #readable() {
        return canReadAll("configuration", this.namespace, `${this.key.group}/`);
    }

    render() {
        if (!this.#readable) {
            return notice("info", `Showing schemas needs read permission on the whole group ${this.key.group}.`);
        }
        return loaded(this.#schemas, (schemas) => (schemas.length ? schemas.map(schemaCard) : this.#none()));
    }

    #none() {
        const command = `store config schema set ${shellQuote(this.path)} schema.json --namespace ${shellQuote(this.namespace)}`;
        return html`<div class="card">
            ${empty({
                icon: "shield",
                title: "No schema applies",
                text: "A JSON Schema on an entry or a group rejects invalid values before they are published.",
                command: this.can("manage", "configuration", this.path) ? command : undefined,
            })}
        </div>`;
    }
}

/** @param {Api<"ConfigSchema">} schema */
function schemaCard({ group, name, schema, author, comment, set_at_ms: setAt }) {
    const title = name ? "Schema of this entry" : `Schema of the group ${group}`;
    return html`<section class="card">
        <div class="card-header">
            <h2>${title}</h2>
            <small
                >${[comment, author].map((part) => (part ? html`<bdi>${part}</bdi> · ` : nothing))}${time(setAt)}</small
            >
        </div>
        <store-editor readonly format="json" label=${title} .value=${toText(schema) ?? ""}></store-editor>
    </section>`;
}

customElements.define("store-config-schema", SchemaTab);
