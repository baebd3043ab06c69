package dev.store.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import dev.store.raft.v1.AccessUserRecord;
import dev.store.raft.v1.BackupManifest;
import dev.store.raft.v1.ChangeRequestRecord;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.ConfigRecord;
import dev.store.raft.v1.HealthReport;
import dev.store.raft.v1.InstanceRecord;
import dev.store.raft.v1.KeepAliveReply;
import dev.store.raft.v1.LockOwnerRecord;
import dev.store.raft.v1.RegionLinkRecord;
import dev.store.raft.v1.ZnodeRecord;
import dev.store.released.ReleasedLists;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoFileDescriptorSupplier;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the wire and storage formats stay compatible: fields, methods and enum values are only ever added. */
class ReleasedProtosTest {
    private static final List<ServiceDescriptor> SERVICES = List.of(
            dev.store.api.v1.KVGrpc.getServiceDescriptor(),
            dev.store.api.v1.WatchGrpc.getServiceDescriptor(),
            dev.store.api.v1.LeaseGrpc.getServiceDescriptor(),
            dev.store.api.v1.ClusterGrpc.getServiceDescriptor(),
            dev.store.api.v1.MaintenanceGrpc.getServiceDescriptor(),
            dev.store.api.v1.DiscoveryGrpc.getServiceDescriptor(),
            dev.store.api.v1.ConfigGrpc.getServiceDescriptor(),
            dev.store.api.v1.LocksGrpc.getServiceDescriptor(),
            dev.store.api.v1.AccessGrpc.getServiceDescriptor(),
            dev.store.api.v1.TrafficGrpc.getServiceDescriptor(),
            dev.store.api.v1.EventsGrpc.getServiceDescriptor(),
            dev.store.api.v1.ImportsGrpc.getServiceDescriptor(),
            dev.store.api.v1.GatewayGrpc.getServiceDescriptor(),
            dev.store.api.v1.NamespacesGrpc.getServiceDescriptor(),
            dev.store.api.v1.RegionsGrpc.getServiceDescriptor(),
            dev.store.api.v1.XdsGrpc.getServiceDescriptor(),
            dev.store.api.v1.ReviewGrpc.getServiceDescriptor(),
            dev.store.api.v1.SetupGrpc.getServiceDescriptor(),
            dev.store.api.v1.SubscriptionsGrpc.getServiceDescriptor(),
            dev.store.api.v1.ZnodesGrpc.getServiceDescriptor(),
            dev.store.server.peer.v1.BackupPeerGrpc.getServiceDescriptor(),
            dev.store.server.peer.v1.KeyringPeerGrpc.getServiceDescriptor(),
            dev.store.server.peer.v1.RegionPeerGrpc.getServiceDescriptor(),
            dev.store.server.mesh.xds.v3.AggregatedDiscoveryServiceGrpc.getServiceDescriptor(),
            dev.store.server.mesh.xds.v3.LoadReportingServiceGrpc.getServiceDescriptor(),
            dev.store.server.peer.v1.XdsPeerGrpc.getServiceDescriptor(),
            dev.store.server.etcd.v3.KVGrpc.getServiceDescriptor(),
            dev.store.server.etcd.v3.LockGrpc.getServiceDescriptor(),
            dev.store.server.etcd.v3.ElectionGrpc.getServiceDescriptor(),
            dev.store.server.peer.v1.TrafficPeerGrpc.getServiceDescriptor(),
            dev.store.server.peer.v1.ConfigPeerGrpc.getServiceDescriptor(),
            dev.store.server.peer.v1.ForwardingGrpc.getServiceDescriptor(),
            dev.store.server.peer.v1.MaintenancePeerGrpc.getServiceDescriptor(),
            dev.store.server.peer.v1.MemberGrpc.getServiceDescriptor());
    private static final List<FileDescriptor> STORED = List.of(
            Command.getDescriptor().getFile(),
            AccessUserRecord.getDescriptor().getFile(),
            KeepAliveReply.getDescriptor().getFile(),
            ConfigRecord.getDescriptor().getFile(),
            InstanceRecord.getDescriptor().getFile(),
            BackupManifest.getDescriptor().getFile(),
            ChangeRequestRecord.getDescriptor().getFile(),
            HealthReport.getDescriptor().getFile(),
            ZnodeRecord.getDescriptor().getFile(),
            RegionLinkRecord.getDescriptor().getFile(),
            LockOwnerRecord.getDescriptor().getFile());

    private final Set<FileDescriptor> seen = new HashSet<>();
    private final Set<String> lines = new TreeSet<>();

    @BeforeEach
    void describeAllFiles() {
        for (ServiceDescriptor service : SERVICES) {
            describe(((ProtoFileDescriptorSupplier) service.getSchemaDescriptor()).getFileDescriptor());
        }
        STORED.forEach(this::describe);
    }

    @ParameterizedTest
    @ValueSource(strings = {"store-api", "store-raft", "store-server"})
    void everyProtoFileIsCompared(String module) throws IOException {
        assertThat(seen.stream().map(FileDescriptor::getName))
                .as("the files of SERVICES and STORED")
                .containsAll(ProductSources.of(module, "proto").keySet().stream()
                        .filter(name -> name.startsWith("store/"))
                        .toList());
    }

    @Test
    void everyReleasedMessageAndMethodIsStillThere() {
        assertThat(ReleasedLists.missing("protos.txt", lines)).isEmpty();
    }

    private void describe(FileDescriptor file) {
        if (!seen.add(file) || file.getPackage().startsWith("google")) {
            return;
        }
        file.getDependencies().forEach(this::describe);
        file.getMessageTypes().forEach(this::describe);
        file.getEnumTypes().forEach(this::describe);
        file.getServices().forEach(service -> service.getMethods().forEach(this::describe));
    }

    private void describe(Descriptor message) {
        lines.add("message " + message.getFullName());
        for (FieldDescriptor field : message.getFields()) {
            OneofDescriptor oneof = field.getContainingOneof();
            lines.add(field.getFullName() + " = " + field.getNumber() + " " + type(field)
                    + (field.isRepeated() ? " repeated" : "")
                    + (field.hasPresence() ? " with presence" : "")
                    + (oneof == null ? "" : " in " + oneof.getName()));
        }
        message.getNestedTypes().forEach(this::describe);
        message.getEnumTypes().forEach(this::describe);
    }

    private static String type(FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case MESSAGE -> field.getMessageType().getFullName();
            case ENUM -> field.getEnumType().getFullName();
            default -> field.getType().name();
        };
    }

    private void describe(EnumDescriptor type) {
        type.getValues().forEach(value -> lines.add(value.getFullName() + " = " + value.getNumber()));
    }

    private void describe(MethodDescriptor method) {
        lines.add("rpc " + method.getFullName() + " " + (method.isClientStreaming() ? "stream " : "")
                + method.getInputType().getFullName() + " returns " + (method.isServerStreaming() ? "stream " : "")
                + method.getOutputType().getFullName());
    }
}
