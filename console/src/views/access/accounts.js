import { call } from "../../core/api.js";

/** The user that requests without a credential run as. */
export const ANONYMOUS = "anonymous";

/** A token authenticates as the principal with this prefix and its name. */
export const TOKEN_PREFIX = "token:";

/** @typedef {{grant: Api<"Grant">, role?: string}} HeldGrant */

/** The users, roles and tokens of the cluster. */
export class Accounts {
    /**
     * @param {Api<"AccessUser">[]} users
     * @param {Api<"AccessRole">[]} roles
     * @param {Api<"AccessToken">[]} tokens
     */
    constructor(users, roles, tokens) {
        this.users = users;
        this.roles = roles;
        this.tokens = tokens;
        /** Users and tokens, under the names that they authenticate as. */
        this.principals = [...users, ...tokens.map((token) => ({ ...token, name: TOKEN_PREFIX + token.name }))];
    }

    /** @param {string} name */
    principal(name) {
        return this.principals.find((principal) => principal.name === name);
    }

    /**
     * Returns the principals that have a role.
     * @param {string} role
     */
    membersOf(role) {
        return this.principals.filter(({ roles }) => roles.includes(role));
    }

    /**
     * @param {string[]} roles
     * @returns {HeldGrant[]}
     */
    grantsOf(roles) {
        return this.roles
            .filter(({ name }) => roles.includes(name))
            .flatMap(({ name, grants }) => grants.map((grant) => ({ role: name, grant })));
    }
}

/** @param {AbortSignal} [signal] */
export async function loadAccounts(signal) {
    const [{ users }, { roles }, { tokens }] = await Promise.all([
        call("access/list-users", {}, { signal }),
        call("access/list-roles", {}, { signal }),
        call("access/list-tokens", {}, { signal }),
    ]);
    return new Accounts(users, roles, tokens);
}

/** @param {Api<"AccessUser"> | Api<"AccessToken">} principal */
export function hasExpired(principal) {
    return (
        "expires_at_ms" in principal && principal.expires_at_ms !== "0" && Number(principal.expires_at_ms) <= Date.now()
    );
}

/**
 * Finds the account that a dialog is about.
 * @template {{name: string}} T
 * @param {T[]} accounts
 * @param {string} name
 */
export function existing(accounts, name) {
    const found = accounts.find((account) => account.name === name);
    if (!found) throw new Error(`${name} no longer exists.`);
    return found;
}
