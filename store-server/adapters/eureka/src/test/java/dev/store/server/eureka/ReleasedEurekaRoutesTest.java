package dev.store.server.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.common.HttpMethod;
import dev.store.released.ReleasedLists;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that every released Eureka route still selects the same operation. */
class ReleasedEurekaRoutesTest {
    private static final List<String> REQUESTS = List.of(
            "GET apps",
            "GET apps/delta",
            "GET apps/APP",
            "GET apps/APP/ID",
            "GET instances/ID",
            "GET vips/NAME",
            "GET svips/NAME",
            "POST apps/APP",
            "PUT apps/APP/ID",
            "DELETE apps/APP/ID",
            "PUT apps/APP/ID/status",
            "DELETE apps/APP/ID/status",
            "PUT apps/APP/ID/metadata");

    @Test
    void everyReleasedRouteKeepsItsOperation() {
        List<String> served = new ArrayList<>();
        for (String request : REQUESTS) {
            String[] words = request.split(" ", 2);
            for (String path : List.of(words[1], "v2/" + words[1])) {
                served.add(words[0] + " /eureka/" + path + " "
                        + EurekaRoute.of(HttpMethod.valueOf(words[0]), path).operation());
            }
        }

        assertThat(REQUESTS).hasSameSizeAs(EurekaRoute.Operation.values());
        assertThat(ReleasedLists.missing("routes-eureka.txt", served)).isEmpty();
    }
}
