import { html, nothing } from "lit";
import { href, route } from "../../core/router.js";
import { badge, facts, notice } from "../../ui/parts.js";
import { edgeSettings, hostName, listenerName, present, ruleSettings, targetName } from "./describe.js";
import { flow } from "./flow.js";
import { stateBadge } from "./health.js";
import { card, tags } from "./parts.js";

/** @typedef {Api<"TrafficExplainResponse"> | Api<"GatewayExplainResponse">} Result */

const INSTANCES_SHOWN = 6;

/**
 * What happens to a request: the authorization decisions, its destinations, and the routes that were evaluated.
 * @param {Result} result
 */
export function explanation(result) {
    const steps = result.steps.map(
        (step) =>
            html`<li class="explain-step">
                <span>${step.matched ? stateBadge("ok", "Match") : badge("neutral", "No match")}</span>
                <div><strong>${step.route}</strong> <span class="muted">${step.reason}</span></div>
            </li>`,
    );
    const applied = settings(result).filter(([, value]) => value);
    return html`<div class="stack" role="status">
            ${tokenRequirement(result)}${decisions(result)}${card("Destination", html`<div class="card-body">${destinations(result)}</div>`)}
        </div>
        ${
            steps.length
                ? card(
                      "Evaluated routes",
                      html`<ol class="service-items">
                          ${steps}
                      </ol>`,
                  )
                : nothing
        }
        ${applied.length ? card("Applied settings", html`<div class="card-body service-settings">${facts(applied)}</div>`) : nothing}
        ${
            result.notes.length
                ? notice(
                      "info",
                      result.notes.map((note) => html`<p>${note}</p>`),
                  )
                : nothing
        }`;
}

/** @param {Result} result */
function tokenRequirement(result) {
    if (!("jwt" in result) || !result.jwt.length || result.jwt.includes("none")) return nothing;
    return notice(
        "info",
        `The request needs a valid JWT from ${result.jwt.join(" or ")}. This page does not verify tokens.`,
    );
}

/**
 * The decision of each service that receives the request. It is made after any rewrite, so the decision for the request
 * as it was entered is shown only if there is no destination.
 * @param {Result} result
 */
function decisions(result) {
    const deciders = result.destinations.length
        ? result.destinations
        : [
              {
                  service: route.value.params.service,
                  authorization: "authorization" in result ? result.authorization : undefined,
              },
          ];
    const distinct = new Map(
        deciders.map((decider) => [JSON.stringify([decider.service, decider.authorization]), decider]),
    );
    return [...distinct.values()].map(({ service, authorization }) => {
        if (!authorization) return nothing;
        const { allowed, enforced, reason } = authorization;
        if (allowed) return notice("ok", html`<strong>Allowed by ${service}:</strong> ${reason}`);
        if (enforced) return notice("error", html`<strong>Denied by ${service}:</strong> ${reason}`);
        return notice(
            "warning",
            html`<strong>Would be denied by ${service}, but passes in observe mode:</strong> ${reason}`,
        );
    });
}

/** @param {Result} result */
function destinations(result) {
    const source = result.route
        ? html`<small>Route</small>
              <h3>${result.route}</h3>`
        : html`<h3>No route applies</h3>`;
    if (!result.destinations.length) {
        const title = "status" in result && result.status ? `Response ${result.status}` : "Not forwarded";
        return flow(source, [{ share: 100, title, detail: "The proxy responds itself." }]);
    }
    const ns = ("target_namespace" in result && result.target_namespace) || route.value.namespace;
    return flow(
        source,
        result.destinations.map((destination, colour) => {
            const { service, weight, port, tls, instances } = destination;
            return {
                colour,
                share: weight,
                title: html`<a href=${href("services", { ns, service })}>${targetName(destination)}</a>`,
                detail: html`${present(port && `port ${port}`, tls && "TLS").join(" · ")}
                ${tags(instances, "", INSTANCES_SHOWN)}`,
            };
        }),
    );
}

/**
 * @param {Result} result
 * @returns {import("./describe.js").Settings}
 */
function settings(result) {
    if (!("jwt" in result)) return ruleSettings(result.rules);
    return [
        ["Listener", result.listener && listenerName(result.listener)],
        ["Host", hostName(result.host)],
        ["Certificate", result.certificate],
        ["Forwarded path", result.forwarded_path],
        ...(result.route
            ? [...edgeSettings(result), ...ruleSettings({ ...result.rules, idle_timeout_ms: result.idle_timeout_ms })]
            : []),
    ];
}
