// The signed-in user and their permissions.
import { ambientCredential, ApiError, call, expired, token, userChanges } from "./api.js";
import { toBase64 } from "./bytes.js";
import { sentence } from "./errors.js";
import { keepRenewed, revokeRenewal } from "./renewal.js";
import { Signal } from "./signal.js";
import { discardAllDrafts } from "./unsaved.js";

/** @typedef {"keys" | "services" | "configuration" | "locks" | "cluster" | "access"} Kind */
/** @typedef {"read" | "write" | "manage" | "reveal" | "approve" | "override"} Action */

/** The caller as the node sees it; undefined until the node has responded. */
export const identity = new Signal(/** @type {Api<"WhoAmIResponse"> | undefined} */ (undefined));

const WARNING_KEY = `store.sign-out ${location.pathname}`;

/** What went wrong in the sign-out that loaded this page; empty after the next sign-in. */
export let signOutWarning = sessionStorage.getItem(WARNING_KEY) ?? "";
sessionStorage.removeItem(WARNING_KEY);

/** Reads the identity again, since an administrator can change roles and the access mode at any time. */
export async function refreshIdentity() {
    const used = token.value;
    const next = (await ambientIdentity()) ?? (await call("access/who-am-i", {}));
    if (used === token.value || !identity.value) setIdentity(next);
}

/**
 * Tries the credential that a reverse proxy may add. If the node does not know it, later requests tell the node to ignore
 * it, so that the proxy's passwords do not count as failed logins.
 */
async function ambientIdentity() {
    if (token.value || !ambientCredential.value) return undefined;
    const caller = await call("access/who-am-i", {}, { token: "" }).catch((failure) => {
        if (failure instanceof ApiError && failure.temporary) throw failure;
        return undefined;
    });
    ambientCredential.value = caller !== undefined && caller.principal !== "anonymous";
    return caller;
}

/** @param {Api<"WhoAmIResponse">} next */
function setIdentity(next) {
    const [before, after] = [identity.value, next].map((value) => JSON.stringify({ ...value, header: undefined }));
    if (before !== after) identity.value = next;
}

/** @param {{user: string, password: string} | {token: string, renewal?: import("./renewal.js").Renewal}} credential */
export async function authenticate(credential) {
    const bearer =
        "token" in credential ? credential.token : (await call("access/login", credential, { token: "" })).token;
    const renewal = "token" in credential ? credential.renewal : undefined;
    return { bearer, renewal, caller: await call("access/who-am-i", {}, { token: bearer }) };
}

/**
 * @param {Awaited<ReturnType<typeof authenticate>>} login
 * @param {boolean} discard whether to delete the drafts and all other data of the previous user
 */
export function signIn({ bearer, renewal, caller }, discard) {
    signOutWarning = "";
    keepRenewed(renewal);
    token.value = bearer;
    if (discard) return clearPage();
    if (identity.value && identity.value.principal !== caller.principal) userChanges.value++;
    setIdentity(caller);
    expired.value = false;
}

/** Revokes the login token, and clears the page. */
export async function signOut() {
    const [logout, revocation] = await Promise.allSettled([
        call("access/logout", {}, { token: token.value }),
        revokeRenewal(),
    ]);
    // Only a password login can be revoked this way, and a token that the node rejects has already ended.
    const isLogin = !/^(token:|idp:|anonymous$)/.test(identity.value?.principal ?? "");
    if (logout.status === "rejected" && isLogin && logout.reason.code !== "UNAUTHENTICATED")
        sessionStorage.setItem(
            WARNING_KEY,
            `This tab is signed out, but the login was not revoked, and stays valid until it expires. To end it now, change your password. Cause: ${sentence(logout.reason)}`,
        );
    if (revocation.status === "rejected")
        sessionStorage.setItem(
            WARNING_KEY,
            `This tab is signed out, but the refresh token was not revoked. End the login at your identity provider. Cause: ${sentence(revocation.reason)}`,
        );
    token.value = "";
    clearPage();
}

/** Reloads the page so that no data of the previous user stays in the tab. Drafts may hold secrets too. */
function clearPage() {
    discardAllDrafts();
    location.reload();
}

/**
 * Whether to offer an action. The node decides whether it is allowed.
 * @param {Action} action
 * @param {Kind} kind
 * @param {string} [namespace] omitted for any namespace, and for the cluster-wide kinds
 * @param {string | Uint8Array} [name] omitted for at least one name
 */
export function can(action, kind, namespace, name) {
    const caller = identity.value;
    if (caller?.mode !== "ACCESS_MODE_ENFORCE") return caller !== undefined;
    const clusterWide = kind === "cluster" || kind === "access";
    return caller.grants.some(
        (grant) =>
            grant.kind === `ACCESS_KIND_${kind.toUpperCase()}` &&
            grant.actions.some((granted) => granted === `ACCESS_ACTION_${action.toUpperCase()}`) &&
            (clusterWide || namespace === undefined || coversNamespace(grant.namespace || "default", namespace)) &&
            (name === undefined || !grant.names || coversName(grant.names, atob(toBase64(name)))),
    );
}

/**
 * Whether the user may read all names with a prefix. Listing more would be denied, and written to the audit log.
 * @param {Kind} kind one whose names are ASCII
 * @param {string} namespace
 * @param {string} prefix
 */
export function canReadAll(kind, namespace, prefix) {
    return can("read", kind, namespace, prefix) && can("read", kind, namespace, `${prefix}\uffff`);
}

/**
 * The names and prefixes to which the user is restricted; empty if the user may read all names, or none.
 * @param {Kind} kind
 * @param {string} namespace
 */
export function readableScopes(kind, namespace) {
    if (canReadAll(kind, namespace, "")) return [];
    const scopes = (identity.value?.grants ?? [])
        .filter((grant) => grant.kind === `ACCESS_KIND_${kind.toUpperCase()}`)
        .map(({ names }) => atob(names?.prefix ?? names?.key ?? names?.span?.start ?? ""));
    return [...new Set(scopes)].filter((scope) => scope && can("read", kind, namespace, scope)).sort();
}

/** Whether the user may do anything at all. */
export function hasPermissions() {
    return identity.value?.mode !== "ACCESS_MODE_ENFORCE" || identity.value.grants.length > 0;
}

/**
 * @param {string} pattern
 * @param {string} namespace
 */
function coversNamespace(pattern, namespace) {
    return pattern.endsWith("*") ? namespace.startsWith(pattern.slice(0, -1)) : namespace === pattern;
}

/**
 * @param {Api<"KeySelector">} names
 * @param {string} name one character per byte, so that strings compare as the node's keys do
 */
function coversName(names, name) {
    if (names.key !== undefined) return atob(names.key) === name;
    if (names.span) return atob(names.span.start) <= name && (!names.span.end || name < atob(names.span.end));
    return name.startsWith(atob(names.prefix ?? ""));
}
