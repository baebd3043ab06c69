package dev.store.raft;

/**
 * A member's current Raft term at one moment. A leader uses it to confirm its leadership for a read.
 *
 * <p>A member advances to a higher term before it votes in that term. So a member that is still in a term has not
 * helped to elect a leader of any later term.
 *
 * @param member the member's name
 * @param term its current term
 */
public record MemberTerm(String member, long term) {}
