import java.io.*;
import java.nio.ByteBuffer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/**
 * Decompresses length-prefixed inputs with the classes of Kafka's brokers and consumers, and writes the
 * results in the same format. A length of -1 is a rejection. The arguments are the codec and the size limit.
 */
public class KafkaDecoder {
  public static void main(String[] args) throws IOException {
    Compression codec = Compression.of(args[0]).build();
    int bytesMax = Integer.parseInt(args[1]);
    ByteBuffer inputs = ByteBuffer.wrap(System.in.readAllBytes());
    BufferSupplier buffers = BufferSupplier.create();
    byte[] result = new byte[bytesMax + 1];
    try (DataOutputStream out = new DataOutputStream(new BufferedOutputStream(System.out))) {
      while (inputs.hasRemaining()) {
        byte[] input = new byte[inputs.getInt()];
        inputs.get(input);
        int size = 0;
        try (InputStream in = codec.wrapForInput(ByteBuffer.wrap(input), (byte) 2, buffers)) {
          // Consumers read a record's length byte by byte, and such a read can end early.
          for (int next; size <= bytesMax && (next = in.read()) >= 0; ) result[size++] = (byte) next;
        } catch (Exception | OutOfMemoryError | org.xerial.snappy.SnappyError error) {
          size = -1;
        }
        out.writeInt(size > bytesMax ? -1 : size);
        if (size > 0 && size <= bytesMax) out.write(result, 0, size);
      }
    }
  }
}
