package peer;

/** The service that {@link DubboDriver} exports and calls. */
public interface Greeter {
    String greet(String name);
}
