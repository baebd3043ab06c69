package dev.store.server.mesh.xds;

import com.google.protobuf.Any;
import com.google.protobuf.DoubleValue;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.TypeRegistry;
import com.google.protobuf.util.JsonFormat;
import dev.store.server.mesh.xds.v3.Buffer;
import dev.store.server.mesh.xds.v3.ClientSideWeightedRoundRobin;
import dev.store.server.mesh.xds.v3.Cluster;
import dev.store.server.mesh.xds.v3.ClusterLoadAssignment;
import dev.store.server.mesh.xds.v3.Cors;
import dev.store.server.mesh.xds.v3.DownstreamTlsContext;
import dev.store.server.mesh.xds.v3.FileAccessLog;
import dev.store.server.mesh.xds.v3.HTTPFault;
import dev.store.server.mesh.xds.v3.HeaderMutation;
import dev.store.server.mesh.xds.v3.HttpConnectionManager;
import dev.store.server.mesh.xds.v3.HttpProtocolOptions;
import dev.store.server.mesh.xds.v3.HttpRbac;
import dev.store.server.mesh.xds.v3.JwtAuthentication;
import dev.store.server.mesh.xds.v3.LeastRequest;
import dev.store.server.mesh.xds.v3.Listener;
import dev.store.server.mesh.xds.v3.LocalRateLimit;
import dev.store.server.mesh.xds.v3.NetworkRbac;
import dev.store.server.mesh.xds.v3.OpenTelemetryAccessLogConfig;
import dev.store.server.mesh.xds.v3.OpenTelemetryConfig;
import dev.store.server.mesh.xds.v3.ParentBasedSamplerConfig;
import dev.store.server.mesh.xds.v3.PreviousHostsPredicate;
import dev.store.server.mesh.xds.v3.PreviousPrioritiesConfig;
import dev.store.server.mesh.xds.v3.Random;
import dev.store.server.mesh.xds.v3.RingHash;
import dev.store.server.mesh.xds.v3.RoundRobin;
import dev.store.server.mesh.xds.v3.RouteConfiguration;
import dev.store.server.mesh.xds.v3.Router;
import dev.store.server.mesh.xds.v3.Secret;
import dev.store.server.mesh.xds.v3.ServerNameInput;
import dev.store.server.mesh.xds.v3.StdoutAccessLog;
import dev.store.server.mesh.xds.v3.TcpProxy;
import dev.store.server.mesh.xds.v3.TlsInspector;
import dev.store.server.mesh.xds.v3.UpstreamTlsContext;
import dev.store.server.mesh.xds.v3.WrrLocality;
import java.util.List;

/** Prints resources as JSON with the field names of Envoy's API, for {@code store xds dump}. */
public final class ResourceText {
    private static final JsonFormat.Printer PRINTER = JsonFormat.printer()
            .preservingProtoFieldNames()
            .omittingInsignificantWhitespace()
            .usingTypeRegistry(TypeRegistry.newBuilder()
                    .add(List.of(
                            Cluster.getDescriptor(),
                            ClusterLoadAssignment.getDescriptor(),
                            Listener.getDescriptor(),
                            RouteConfiguration.getDescriptor(),
                            HttpConnectionManager.getDescriptor(),
                            HttpProtocolOptions.getDescriptor(),
                            Router.getDescriptor(),
                            HttpRbac.RBAC.getDescriptor(),
                            NetworkRbac.RBAC.getDescriptor(),
                            TcpProxy.getDescriptor(),
                            ParentBasedSamplerConfig.getDescriptor(),
                            FileAccessLog.getDescriptor(),
                            StdoutAccessLog.getDescriptor(),
                            OpenTelemetryAccessLogConfig.getDescriptor(),
                            OpenTelemetryConfig.getDescriptor(),
                            TlsInspector.getDescriptor(),
                            PreviousHostsPredicate.getDescriptor(),
                            PreviousPrioritiesConfig.getDescriptor(),
                            ServerNameInput.getDescriptor(),
                            HTTPFault.getDescriptor(),
                            LocalRateLimit.getDescriptor(),
                            UpstreamTlsContext.getDescriptor(),
                            DownstreamTlsContext.getDescriptor(),
                            JwtAuthentication.getDescriptor(),
                            Cors.getDescriptor(),
                            Buffer.getDescriptor(),
                            HeaderMutation.getDescriptor(),
                            RoundRobin.getDescriptor(),
                            LeastRequest.getDescriptor(),
                            Random.getDescriptor(),
                            RingHash.getDescriptor(),
                            WrrLocality.getDescriptor(),
                            ClientSideWeightedRoundRobin.getDescriptor(),
                            DoubleValue.getDescriptor()))
                    .build());

    private ResourceText() {}

    /** Prints a resource, without private keys. */
    public static String of(Any resource) {
        try {
            return resource.is(Secret.class) ? print(withoutKey(resource.unpack(Secret.class))) : print(resource);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("cannot parse a resource that this member built", e);
        }
    }

    private static Secret withoutKey(Secret secret) {
        return secret.hasTlsCertificate()
                ? secret.toBuilder()
                        .setTlsCertificate(
                                secret.getTlsCertificate().toBuilder().clearPrivateKey())
                        .build()
                : secret;
    }

    private static String print(MessageOrBuilder resource) {
        try {
            return PRINTER.print(resource);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("cannot print a resource that this member built", e);
        }
    }
}
