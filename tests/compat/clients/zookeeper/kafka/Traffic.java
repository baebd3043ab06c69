import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.IntegerSerializer;

/**
 * A Kafka client that stops at its first failure. Each round creates a topic, which makes the brokers write to
 * ZooKeeper, and sends a record through each of the 50 partitions of another topic. If the creation of a topic times
 * out, the client reports that and continues, and the script checks the cause.
 */
public class Traffic {
    private static final int PARTITIONS = 50;

    public static void main(String[] arguments) throws Exception {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                arguments[0],
                "group.id",
                "traffic",
                "auto.offset.reset",
                "earliest",
                "default.api.timeout.ms",
                120_000);
        try (Admin admin = Admin.create(settings);
                var producer = new KafkaProducer<>(settings, new IntegerSerializer(), new IntegerSerializer());
                var consumer = new KafkaConsumer<>(settings, new IntegerDeserializer(), new IntegerDeserializer())) {
            create(admin, "orders", PARTITIONS);
            consumer.subscribe(List.of("orders"));
            for (int round = 1; ; round++) {
                create(admin, "round-" + round, 1);
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    producer.send(new ProducerRecord<>("orders", partition, partition, round));
                }
                Set<Integer> received = new HashSet<>();
                while (received.size() < PARTITIONS) {
                    for (var record : consumer.poll(Duration.ofSeconds(1))) {
                        if (record.value() == round) {
                            received.add(record.partition());
                        }
                    }
                }
                int controller = admin.describeCluster().controller().get().id();
                System.out.println("completed round " + round + " with controller " + controller);
                Thread.sleep(300);
            }
        }
    }

    private static void create(Admin admin, String topic, int partitions) throws Exception {
        try {
            admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 2)))
                    .all()
                    .get();
        } catch (ExecutionException e) {
            // After a lost connection, Kafka repeats a write that may have succeeded.
            if (e.getCause() instanceof TimeoutException) {
                System.out.println("timed out: " + topic);
            } else if (!(e.getCause() instanceof TopicExistsException)) {
                throw e;
            }
        }
    }
}
