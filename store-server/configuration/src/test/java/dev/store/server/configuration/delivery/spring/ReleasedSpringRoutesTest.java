package dev.store.server.configuration.delivery.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.released.ReleasedLists;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that every released form of a Spring Cloud Config path still selects the same content. */
class ReleasedSpringRoutesTest {
    @Test
    void everyReleasedPathKeepsItsMeaning() {
        List<String> served = new ArrayList<>();
        for (String path : List.of("shop/prod", "shop/prod/main", "shop/prod/main/nginx.conf")) {
            served.add(describe(path, false));
        }
        served.add(describe("shop/prod/nginx.conf", true));
        for (String extension : List.of("yml", "yaml", "properties", "json")) {
            served.add(describe("shop-prod." + extension, false));
            served.add(describe("main/shop-prod." + extension, false));
        }

        assertThat(ReleasedLists.missing("routes-spring.txt", served)).isEmpty();
    }

    private static String describe(String path, boolean useDefaultLabel) {
        ConfigRequest request = ConfigRequest.parse(path, useDefaultLabel);
        return SpringService.PATH + path + (useDefaultLabel ? "?useDefaultLabel " : " ") + request.form() + " "
                + List.of(request.application(), request.profile(), request.label(), request.file());
    }
}
