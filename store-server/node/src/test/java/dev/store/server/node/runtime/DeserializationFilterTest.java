package dev.store.server.node.runtime;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InvalidClassException;
import java.io.ObjectInputStream;
import org.apache.ratis.util.IOUtils;
import org.junit.jupiter.api.Test;

/** Tests that Java deserialization is disabled. */
class DeserializationFilterTest {
    @Test
    void exceptionsFromOtherMembersAreNotDeserialized() throws IOException {
        byte[] error = IOUtils.object2Bytes(new IOException("from elsewhere"));
        try (ObjectInputStream objects = new ObjectInputStream(new ByteArrayInputStream(error))) {
            objects.setObjectInputFilter(DeserializationFilter.REJECT_ALL);

            assertThatThrownBy(objects::readObject).isInstanceOf(InvalidClassException.class);
        }
    }
}
