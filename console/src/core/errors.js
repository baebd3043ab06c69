// Turns errors into sentences. The node words its errors for programs and logs: `field: value (expected: what; advice)`.
import { ApiError } from "./api.js";

/**
 * The parts of a message. `value` is empty if the message names no field, and `expected` if it expects nothing.
 * @typedef {{subject: string, value: string, expected: string, advice: string[], error: ApiError}} Parts
 */

/** @type {(parts: Parts) => string | false} */
const missing = ({ subject, value }) =>
    Boolean(value) && `The ${subject} ${value.replace(/ not found$/, "")} does not exist.`;

/** @type {(parts: Parts) => string | false} */
const taken = ({ subject, value }) =>
    Boolean(value) && `The ${subject} ${value.replace(/ (already )?exists$/, "")} already exists.`;

/** @type {(parts: Parts) => string | false} */
const invalid = ({ subject, value, expected, advice }) =>
    Boolean(value && expected) &&
    sentences(
        `Store does not accept the ${subject.replaceAll("_", " ")}: ${value}`,
        `It expects ${expected}`,
        ...advice,
    );

/**
 * The wording for each error code of docs/reference/errors.md that needs its own. `false` selects the general wording.
 * @type {Record<string, (parts: Parts) => string | false>}
 */
const WORDINGS = {
    INVALID_ARGUMENT: invalid,
    TOO_LARGE: invalid,
    USER_NOT_FOUND: missing,
    ROLE_NOT_FOUND: missing,
    TOKEN_NOT_FOUND: missing,
    MEMBER_NOT_FOUND: missing,
    CONFIG_NOT_FOUND: missing,
    KEY_NOT_FOUND: missing,
    USER_EXISTS: taken,
    ROLE_EXISTS: taken,
    TOKEN_EXISTS: taken,
    INSTANCE_NOT_FOUND: () => "This instance is no longer registered.",
    LEASE_NOT_FOUND: () => "This lease does not exist. It may have expired, or been revoked.",
    GRAY_NOT_FOUND: () => "The entry no longer has this canary release.",
    VERSION_CONFLICT: ({ subject, value }) =>
        Boolean(value) &&
        `Nothing was changed, because ${/version of (.*)/.exec(subject)?.[1] ?? "this item"} has changed meanwhile.`,
    PERMISSION_DENIED: ({ subject, expected }) =>
        subject.endsWith(" may not do this")
            ? `You may not do this. Ask an administrator for ${expected}.`
            : / may not /.test(subject) && `You${subject.slice(subject.indexOf(" may not "))}.`,
    QUOTA_EXCEEDED: ({ subject, error: { metadata } }) => {
        const [, what, namespace] = /^(.*) of namespace "(.*)"$/.exec(subject) ?? [];
        return (
            Boolean(what && metadata.limit) &&
            `This would exceed the quota of ${what} in the namespace ${namespace}, which uses ${metadata.used} of ${metadata.limit}. An administrator can raise it under Access, Quotas.`
        );
    },
    APPROVAL_REQUIRED: ({ error }) => error.message.replace(/ \(--[\w-]+\)/, ""),
    QUOTA_RATE: () => "The namespace has reached its quota of writes per second. Try again in a moment.",
    UNAUTHENTICATED: ({ subject }) =>
        subject === "user or password"
            ? "The user name or the password is wrong."
            : subject === "the token is unknown"
              ? "The token is unknown, or has been revoked."
              : subject === "the token has expired" && "Your login has expired.",
};

/**
 * Says what went wrong. Every error that the console shows passes through here.
 * @param {unknown} error
 * @returns {string}
 */
export function sentence(error) {
    if (!(error instanceof ApiError)) return error instanceof Error ? error.message : String(error);
    const [, fact = error.message, expectation = "", rest = ""] =
        /^(.*?) \(expected: (.*)\)(.*)$/s.exec(error.message) ?? [];
    const [, subject = fact, value = ""] = /^([^:\n]*): (.*)$/s.exec(fact) ?? [];
    const [expected, ...advice] = expectation.split("; ");
    const note = rest.replace(/^[;,.]? */, "");
    const worded = WORDINGS[error.reason]?.({ subject, value, expected, advice, error });
    return worded ? sentences(worded, note) : sentences(fact, expected && `Store expects ${expected}`, ...advice, note);
}

/**
 * Joins phrases as sentences. A first word that is not plain, such as a path, keeps its spelling.
 * @param {...string} phrases
 */
export function sentences(...phrases) {
    return phrases
        .filter(Boolean)
        .map((phrase) => phrase.replace(/^[a-z](?=[a-z]*:? )/, (letter) => letter.toUpperCase()))
        .map((phrase) => (/[.?!]$/.test(phrase) ? phrase : `${phrase}.`))
        .join(" ");
}
