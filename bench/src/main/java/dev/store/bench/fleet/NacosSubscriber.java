package dev.store.bench.fleet;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Subscribes to services and listens to the entry as Nacos' Java client does. {@link NacosOperator} defines its revisions. */
final class NacosSubscriber implements Subscriber {
    private static final String KEY = "\"tenant\":\"public\",\"group\":\"%s\",\"dataId\":\"%s\""
            .formatted(Profile.ENTRY.getGroup(), Profile.ENTRY.getName());
    private static final Pattern PORT = Pattern.compile("\"port\":(\\d+)");

    private final List<String> watched;
    private final NacosSession naming;
    private final NacosSession config;
    private int subscribedAttempt = -1;
    private int listeningAttempt = -1;
    private String md5 = "";
    private long entryRevision;
    private boolean refreshing;
    private boolean notified;
    /** The newest list of the first service, until {@link #serviceRevision} has read it. */
    private @Nullable ByteString unread;

    private long serviceRevision;

    NacosSubscriber(Profile profile, NacosSession naming, NacosSession config) {
        this.watched = profile.watched();
        this.naming = naming;
        this.config = config;
    }

    @Override
    public void start() {
        naming.onPush(this::onInstances);
        naming.whenReady(() -> subscribe(0));
        config.onPush(push -> {
            notified = notified || push.type().equals("ConfigChangeNotifyRequest");
            if (notified && !refreshing) {
                listen();
            }
        });
        config.whenReady(this::listen);
    }

    private void subscribe(int next) {
        if (next == watched.size()) {
            subscribedAttempt = naming.attempt();
            return;
        }
        String json = """
                {"namespace":"public","groupName":"DEFAULT_GROUP","serviceName":"%s","clusters":"","subscribe":true}""".formatted(watched.get(next));
        naming.request("SubscribeService", json, response -> {
            onInstances(response);
            subscribe(next + 1);
        });
    }

    private void onInstances(NacosPayload message) {
        if (message.text("name").equals(watched.getFirst())) {
            unread = message.json();
        }
    }

    /** A notification has no content. The client sends its MD5, queries the entry if that differs, and sends the new MD5. */
    private void listen() {
        refreshing = true;
        notified = false;
        String json = "{\"listen\":true,\"configListenContexts\":[{" + KEY + ",\"md5\":\"" + md5 + "\"}]}";
        config.request("ConfigBatchListen", json, response -> {
            if (!response.text("dataId").isEmpty()) {
                config.request("ConfigQuery", "{" + KEY + "}", this::onEntry);
            } else if (notified) {
                listen();
            } else {
                refreshing = false;
                listeningAttempt = config.attempt();
            }
        });
    }

    private void onEntry(NacosPayload response) {
        md5 = response.text("md5");
        entryRevision = NacosOperator.entryRevision(response.text("content"));
        listen();
    }

    @Override
    public boolean isSubscribed() {
        return subscribedAttempt == naming.attempt() && listeningAttempt == config.attempt();
    }

    @Override
    public long entryRevision() {
        return entryRevision;
    }

    @Override
    public long serviceRevision() {
        if (unread != null) {
            serviceRevision = 0;
            for (Matcher port = PORT.matcher(unread.toStringUtf8()); port.find(); ) {
                serviceRevision += Integer.parseInt(port.group(1));
            }
            unread = null;
        }
        return serviceRevision;
    }
}
