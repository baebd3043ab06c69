package dev.store.server.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigType;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** Builds the messages of configuration calls, and checks their errors. */
public final class ConfigMessages {
    private ConfigMessages() {}

    public static ConfigKey key(String groupAndName) {
        int slash = groupAndName.indexOf('/');
        return ConfigKey.newBuilder()
                .setGroup(groupAndName.substring(0, slash))
                .setName(groupAndName.substring(slash + 1))
                .build();
    }

    public static ConfigDraft.Builder typed(String entry, ConfigType type, String content) {
        return ConfigDraft.newBuilder().setKey(key(entry)).setType(type).setContent(ByteString.copyFromUtf8(content));
    }

    public static ConfigPublishRequest release(ConfigDraft.Builder... drafts) {
        return ConfigPublishRequest.newBuilder()
                .addAllDrafts(
                        List.of(drafts).stream().map(ConfigDraft.Builder::build).toList())
                .build();
    }

    /** Makes a call that must fail with the given code, and returns the error. */
    public static StoreException refused(ErrorCode code, ThrowingCallable call) {
        Throwable thrown = catchThrowable(call);
        assertThat(thrown).as("an error").isNotNull();
        StoreException error = GrpcErrors.fromGrpc(thrown);
        assertThat(error.code()).as(String.valueOf(error.getMessage())).isEqualTo(code);
        return error;
    }
}
