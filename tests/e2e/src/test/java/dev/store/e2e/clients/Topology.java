package dev.store.e2e.clients;

/** How the drivers find the members. */
enum Topology {
    /** One endpoint for each member. */
    MEMBERS,
    /** One TCP load balancer in front of all members. */
    BALANCER,
    /** One host name with an address for each member. A member that restarts gets another address. */
    NAME
}
