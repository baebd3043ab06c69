package dev.store.spring.discovery;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.web.server.context.WebServerInitializedEvent;
import org.springframework.context.ApplicationListener;

/** Passes the web server's port to the registration, ignoring the actuator's management port. */
final class WebServerPortListener implements ApplicationListener<WebServerInitializedEvent> {
    private final ObjectProvider<OwnRegistration> own;

    WebServerPortListener(ObjectProvider<OwnRegistration> own) {
        this.own = own;
    }

    @Override
    public void onApplicationEvent(WebServerInitializedEvent event) {
        if (!"management".equals(event.getApplicationContext().getServerNamespace())) {
            own.ifAvailable(
                    registration -> registration.opened(event.getWebServer().getPort()));
        }
    }
}
