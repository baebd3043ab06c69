package dev.store.server.configuration.delivery;

import dev.store.api.v1.ConfigInUse;
import dev.store.api.v1.ConfigOrigin;
import dev.store.api.v1.ConfigReceipt;
import dev.store.server.configuration.model.ConfigView;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.EntryVersion;
import dev.store.server.configuration.model.names.EntryName;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the versions that the instances of a service run, among this member's subscribers with the id SERVICE/NODE/ID. */
public record InstanceVersions(Subscriptions subscriptions, ConfigView view) {
    /** One element for each instance and entry. It visits all subscribers, so it must not run on a network thread. */
    public Stream<ConfigInUse> of(String namespace, String service) {
        String prefix = service + "/";
        return subscriptions.stream()
                .filter(subscriber -> subscriber.namespace().equals(namespace)
                        && subscriber.instance().id().startsWith(prefix)
                        && InstanceHealth.mayBelongTo(subscriber, service))
                .collect(Collectors.groupingBy(
                        subscriber -> subscriber.instance().id(), TreeMap::new, Collectors.toList()))
                .entrySet()
                .stream()
                .flatMap(instance -> of(instance.getKey().substring(prefix.length()), instance.getValue()));
    }

    /** An instance can get an entry through several subscriptions. It has the worst status among them. */
    private Stream<ConfigInUse> of(String instance, List<ConfigSubscriberState> subscribers) {
        Map<EntryName, ConfigReceipt> worst = new TreeMap<>();
        for (ConfigSubscriberState subscriber : subscribers) {
            for (EntryName name : subscriber.received()) {
                subscriber
                        .rolloutStatus(name, view)
                        .filter(status -> status.getRunningVersion() != 0 || status.getMeantVersion() != 0)
                        .ifPresent(
                                status -> worst.merge(name, status.build(), BinaryOperator.maxBy(Subscriptions.WORSE)));
            }
        }
        return worst.entrySet().stream()
                .map(entry -> describe(entry.getKey(), entry.getValue(), subscribers.getFirst())
                        .addInstances(instance)
                        .build());
    }

    private ConfigInUse.Builder describe(EntryName name, ConfigReceipt status, ConfigSubscriberState subscriber) {
        ConfigInUse.Builder use = ConfigInUse.newBuilder()
                .setKey(name.toKey())
                .setRunningVersion(status.getRunningVersion())
                .setMeantVersion(status.getMeantVersion())
                .setFailure(status.getFailure());
        EntryState state = view.entry(name);
        EntryVersion target = state == null ? null : state.versionFor(subscriber.instance());
        if (target != null
                && target.number() == status.getRunningVersion()
                && target.entry().hasOrigin()) {
            ConfigOrigin origin = target.entry().getOrigin();
            use.getOriginBuilder().setRegion(origin.getRegion()).setVersion(origin.getVersion());
        }
        return use;
    }
}
