package dev.store.server.etcd.json;

import dev.store.server.etcd.v3.StatusResponse;

/**
 * Writes the metrics that etcd's dashboards and alerts use, under etcd's names and in Prometheus' text format. Only
 * metrics that mean the same in Store are included.
 */
public final class EtcdMetrics {
    private final StringBuilder text = new StringBuilder();

    private EtcdMetrics() {}

    /** The metrics of a member with this status. */
    public static String text(StatusResponse status) {
        EtcdMetrics metrics = new EtcdMetrics();
        long self = status.getHeader().getMemberId();
        metrics.gauge("etcd_server_has_leader", "Whether a leader is known.", status.getLeader() == 0 ? 0 : 1);
        metrics.gauge(
                "etcd_server_is_leader", "Whether this member is the leader.", status.getLeader() == self ? 1 : 0);
        metrics.gauge("etcd_server_is_learner", "Whether this member is a learner.", status.getIsLearner() ? 1 : 0);
        metrics.gauge(
                "etcd_server_version{server_version=\"" + status.getVersion() + "\"}",
                "The etcd version that Store reports.",
                1);
        metrics.gauge(
                "etcd_server_proposals_committed_total", "Index of the last committed entry.", status.getRaftIndex());
        metrics.gauge(
                "etcd_server_proposals_applied_total",
                "Index of the last applied entry.",
                status.getRaftAppliedIndex());
        metrics.gauge("etcd_mvcc_db_total_size_in_bytes", "Size of the storage.", status.getDbSize());
        metrics.gauge(
                "etcd_mvcc_db_total_size_in_use_in_bytes",
                "Size of the live data in the storage.",
                status.getDbSizeInUse());
        metrics.gauge(
                "etcd_debugging_mvcc_current_revision",
                "Newest revision.",
                status.getHeader().getRevision());
        return metrics.text.toString();
    }

    private void gauge(String name, String help, long value) {
        String family = name.replaceFirst("\\{.*", "");
        text.append("# HELP ").append(family).append(' ').append(help).append('\n');
        text.append("# TYPE ").append(family).append(" gauge\n");
        text.append(name).append(' ').append(value).append('\n');
    }
}
