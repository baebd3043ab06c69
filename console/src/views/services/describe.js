// Instances, and the parts of traffic policies and gateways, as text.
import { count, number, size } from "../../core/format.js";

/** @typedef {[label: string, value: string | undefined][]} Settings a value is undefined if it is not set */

/** @type {[milliseconds: number, unit: string][]} */
const UNITS = [
    [3_600_000, "h"],
    [60_000, "min"],
    [1000, "s"],
];

/** @param {...(string | number | false | undefined)} items */
export function present(...items) {
    return items.filter(Boolean).map(String);
}

/**
 * A configured duration, without rounding.
 * @param {string | number} milliseconds
 */
export function period(milliseconds) {
    const ms = Number(milliseconds);
    const [length, unit] = UNITS.find(([candidate]) => ms % candidate === 0) ?? [1, "ms"];
    return ms ? `${number(ms / length)} ${unit}` : "none";
}

/** @param {Record<string, string>} map */
export function pairs(map) {
    return Object.entries(map)
        .map(([name, value]) => `${name}=${value}`)
        .sort();
}

/**
 * @param {string} host
 * @param {number} port
 */
export function hostPort(host, port) {
    return `${host.includes(":") ? `[${host}]` : host}:${port}`;
}

/** @param {Api<"Instance">} instance */
export function addressOf({ address, ports }) {
    return ports.length ? hostPort(address, ports[0].number) : address;
}

/** @param {Api<"Instance">} instance */
export function weightOf(instance) {
    return instance.weight || 100;
}

/** @param {Api<"GatewayListener">} listener */
export function listenerName({ protocol, address, port }) {
    return `${(protocol || "http").toUpperCase()} ${address ? hostPort(address, port) : port}`;
}

/** @param {string} name */
export function hostName(name) {
    return name === "*" ? "Default host" : name;
}

/**
 * The conditions of a match, all of which must hold.
 * @param {Api<"TrafficMatch">} match
 */
export function conditions(match) {
    return present(
        match.methods.join(" | "),
        match.hosts.length && `host ${match.hosts.join(" | ")}`,
        match.path,
        match.path_prefix && `${match.path_prefix}*`,
        match.path_regex && `path matches ${match.path_regex}`,
        ...match.headers.map((header) => `header ${valueCondition(header)}`),
        ...match.query.map((parameter) => `query ${valueCondition(parameter)}`),
    );
}

/** @param {Api<"TrafficValueMatch">} match */
function valueCondition({ name, exact, prefix, suffix, regex, present: exists = true, invert }) {
    if (exact !== undefined) return `${name} ${invert ? "≠" : "="} ${exact || '""'}`;
    if (prefix) return `${name} ${invert ? "does not start" : "starts"} with ${prefix}`;
    if (suffix) return `${name} ${invert ? "does not end" : "ends"} with ${suffix}`;
    if (regex) return `${name} ${invert ? "does not match" : "matches"} ${regex}`;
    return `${name} is ${exists === invert ? "absent" : "present"}`;
}

/** @param {Api<"TrafficRateLimit"> & Partial<Api<"GatewayRateLimit">>} limit */
function rateLimit({ requests, per_ms, burst, by_header, by_client_address }) {
    const bucket = by_client_address ? "client address" : by_header;
    const interval = period(Number(per_ms) || 1000).replace(/^1 /, "");
    return present(
        `${number(requests)}/${interval}`,
        bucket && `per ${bucket}`,
        burst && `(burst ${number(burst)})`,
    ).join(" ");
}

/**
 * @param {Api<"TrafficRules">} [rules]
 * @returns {Settings}
 */
export function ruleSettings({ timeout_ms, idle_timeout_ms, retry, rate_limit, fault } = {}) {
    return [
        ["Timeout", timeout_ms && period(timeout_ms)],
        ["Idle timeout", idle_timeout_ms && period(idle_timeout_ms)],
        ["Retry", retry && present(count(retry.attempts, "attempt"), retry.on.join(", ")).join(" on ")],
        ["Rate limit", rate_limit && rateLimit(rate_limit)],
        ["Injected delay", fault?.delay_percent ? `${period(fault.delay_ms)} for ${fault.delay_percent}%` : undefined],
        [
            "Injected failure",
            fault?.abort_percent ? `${fault.abort_status || "error"} for ${fault.abort_percent}%` : undefined,
        ],
    ];
}

/**
 * The settings that a gateway, a host and a route can each have.
 * @param {Pick<Api<"GatewayHost">, "jwt" | "cors" | "rate_limits" | "max_request_size">} scope
 * @returns {Settings}
 */
export function edgeSettings({ jwt, cors, rate_limits, max_request_size: bytes }) {
    const issuers = jwt.filter((name) => name !== "none").join(" or ");
    const optional = issuers ? `${issuers} (optional)` : "not required";
    return [
        ["JWT", jwt.includes("none") ? optional : issuers || undefined],
        ["CORS", cors && (cors.origins.join(", ") || "off")],
        ["Rate limit", rate_limits.map(rateLimit).join("; ") || undefined],
        ["Request size", bytes && (Number(bytes) ? `up to ${size(bytes)}` : "unlimited")],
    ];
}

/**
 * What a route does besides choosing a target.
 * @param {Api<"TrafficRoute"> | Api<"GatewayRoute">} route
 * @returns {Settings}
 */
export function routeSettings(route) {
    const { rewrite, mirror } = route;
    /** @param {Api<"TrafficHeaders"> | undefined} changes */
    const headers = (changes) =>
        changes &&
        [
            ...pairs(changes.set),
            ...pairs(changes.add).map((pair) => `add ${pair}`),
            ...changes.remove.map((name) => `remove ${name}`),
        ].join(", ");
    return [
        ...("jwt" in route ? [...edgeSettings(route), ...ruleSettings(route)] : ruleSettings(route.rules)),
        ["Rewrite", rewrite && rewrite.host + rewrite.path],
        ["Mirror", mirror && `${mirror.percent || 100}% to ${targetName(mirror)}`],
        ["Request headers", headers(route.request_headers)],
        ["Response headers", headers(route.response_headers)],
    ];
}

/** @param {Settings} settings */
export function settingLines(settings) {
    return settings.flatMap(([label, value]) => (value ? [`${label}: ${value}`] : []));
}

/** @param {{service: string, subset: string}} target */
export function targetName({ service, subset }) {
    return present(service, subset).join(" / ") || "All instances";
}

/** @type {Record<Api<"Balancing">, string>} */
export const BALANCING = {
    BALANCING_UNSPECIFIED: "",
    BALANCING_ROUND_ROBIN: "Round robin",
    BALANCING_RANDOM: "Random",
    BALANCING_WEIGHTED: "Weighted round robin",
    BALANCING_LEAST_REQUESTS: "Least requests",
    BALANCING_PEAK_EWMA: "Peak EWMA",
    BALANCING_CONSISTENT_HASH: "Consistent hash",
};

/** The prefix of a failover target that is a service and not a region. */
export const STANDBY = "service:";

/** @param {string} target a failover target */
export function placeName(target) {
    return target.startsWith(STANDBY) ? `standby ${target.slice(STANDBY.length)}` : target;
}

/**
 * Three digits, so that a small share does not look like none.
 * @param {number} value
 */
export function percent(value) {
    return `${Number(value.toPrecision(3))}%`;
}

/** @param {string} phrase one of the node's notes, which begin with a plain word in lower case */
export function statement(phrase) {
    return `${phrase.charAt(0).toUpperCase()}${phrase.slice(1)}.`;
}
