package dev.store.server.model;

import java.util.function.Supplier;

/** The features that have a model-based test, each with its model. */
enum ModelKind {
    LOCKS(LocksModel::locks),
    SEMAPHORES(LocksModel::semaphores),
    BARRIERS(BarriersModel::new),
    REGISTRY(RegistryModel::new),
    BALANCERS(BalancersModel::new),
    CONFIGURATION(ConfigurationModel::new),
    SUBSCRIPTIONS(SubscriptionsModel::new);

    @SuppressWarnings("ImmutableEnumChecker") // The field is stateless.
    private final Supplier<Model> model;

    ModelKind(Supplier<Model> model) {
        this.model = model;
    }

    Model model() {
        return model.get();
    }
}
