package dev.store.server.model;

import java.util.function.Supplier;

/** What applications meet of a server, each with the model that it is held against. */
enum ModelKind {
    LOCKS(LocksModel::locks),
    SEMAPHORES(LocksModel::semaphores),
    BARRIERS(BarriersModel::new),
    REGISTRY(RegistryModel::new),
    BALANCERS(BalancersModel::new),
    CONFIGURATION(ConfigurationModel::new),
    SUBSCRIPTIONS(SubscriptionsModel::new);

    @SuppressWarnings("ImmutableEnumChecker") // without state
    private final Supplier<Model> model;

    ModelKind(Supplier<Model> model) {
        this.model = model;
    }

    Model model() {
        return model.get();
    }
}
