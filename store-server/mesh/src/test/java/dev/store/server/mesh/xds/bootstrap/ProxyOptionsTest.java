package dev.store.server.mesh.xds.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.TextFormat;
import dev.store.api.error.StoreException;
import dev.store.api.v1.XdsBootstrapRequest;
import dev.store.api.v1.XdsClientType;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Tests the validation of the sidecar and telemetry options of a bootstrap file. */
class ProxyOptionsTest {
    private static String file(String options) throws TextFormat.ParseException {
        XdsBootstrapRequest.Builder request = XdsBootstrapRequest.newBuilder()
                .setType(XdsClientType.XDS_CLIENT_TYPE_ENVOY)
                .setNode("n")
                .addEndpoints("127.0.0.1:1");
        TextFormat.merge(options, request);
        return new XdsBootstrapFile(request.build(), "default", List.of()).text();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "apps: '8080' | serves",
                "serves: 'a' | --app 8080",
                "serves: 'a' apps: 'udp://53' | the protocol",
                "serves: 'a' apps: '15006' | already used by apps[0]",
                "tcp: ['1=a', '1=b'] | already used by tcp[0]",
                "tcp: 'redis' | PORT=SERVICE",
                "gateway: 'g' tcp: '1=a' | without the options of a sidecar",
                "telemetry {metrics: '15001'} | already used by listen",
                "telemetry {metrics: '99999'} | metrics",
                "telemetry {access_logs: 'stdot'} | stdout, otlp or",
                "telemetry {access_logs: ['/a', '/b', '/c', '/d', '/e']} | at most 4",
                "telemetry {access_logs: 'otlp'} | --otlp",
                "telemetry {trace_ratio: 0} | --otlp",
                "telemetry {otlp: 'a:1' trace_ratio: 10} | trace_ratio",
                "telemetry {otlp: 'a:1' trace_ratio: nan} | trace_ratio",
                "telemetry {otlp: 'http://a:4318/v1/traces'} | OTLP/gRPC",
                "telemetry {otlp: 'a:1' otlp_ca_file: '/ca.pem'} | https://",
                "telemetry {admin_socket: '/a'} | with --metrics",
                "type: XDS_CLIENT_TYPE_GRPC telemetry {metrics: '1'} | for Envoy only"
            })
    void anInvalidOptionIsRefused(String options, String message) {
        assertThatThrownBy(() -> file(options))
                .isInstanceOf(StoreException.class)
                .hasMessageContaining(message);
    }

    @Test
    void aFileWithoutTheseOptionsOpensNoFurtherPort() throws Exception {
        assertThat(file("services: 'a'")).doesNotContain("admin", "listeners", "serves", "stats_config", "otlp");
    }

    @Test
    void theAdminInterfaceIsASocketOfItsOwner() throws Exception {
        JsonNode address = new ObjectMapper()
                .readTree(file("telemetry {metrics: '1' admin_socket: '/run/a.sock'}"))
                .at("/admin/address");

        assertThat(address.at("/pipe/path").asString()).isEqualTo("/run/a.sock");
        assertThat(Integer.toOctalString(address.at("/pipe/mode").asInt())).isEqualTo("600");
    }

    @Test
    void aGatewayHasOverloadLimitsAndNamesTheMembersInItsHandshake() {
        XdsBootstrapRequest.Builder request = XdsBootstrapRequest.newBuilder()
                .setType(XdsClientType.XDS_CLIENT_TYPE_ENVOY)
                .setNode("n")
                .setGateway("edge")
                .setCaFile("/ca.pem")
                .addEndpoints("a.test:7400");

        assertThat(new XdsBootstrapFile(request.build(), "default", List.of()).text())
                .contains(
                        "max_heap_size_bytes", "max_active_downstream_connections", "TLSv1_3", "\"sni\" : \"a.test\"");
        assertThat(new XdsBootstrapFile(request.addEndpoints("b.test:7400").build(), "default", List.of()).text())
                .contains("auto_host_sni");
    }
}
