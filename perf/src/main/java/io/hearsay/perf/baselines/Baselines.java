package io.hearsay.perf.baselines;

import io.hearsay.Hearsay;
import io.hearsay.engine.GossipEngine;
import org.agrona.concurrent.AgentInvoker;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import static io.hearsay.perf.baselines.TypedHearsayProduct.builder;

/**
 * Creates the messaging systems that the benchmarks compare.
 */
public final class Baselines
{
    private static final String HEARSAY = "hearsay";
    private static final String ATTACHED = "hearsay-attached";
    private static final String POLLING = "hearsay-polling";
    private static final String NIO = "nio";

    private static final Map<String, List<String>> VARIANTS = Map.of(
        HEARSAY, List.of("OCB 8192", "OCB 1408"),
        "aeron-mdc", List.of("MTU 8192", "MTU 1408"),
        NIO, List.of("8192", "1408"));

    private Baselines()
    {
    }

    /** Returns the configuration variants of a system that are measured by default. */
    public static List<String> variants(final String system)
    {
        final List<String> variants = VARIANTS.get(system);
        if (variants == null)
        {
            throw new IllegalArgumentException("Unknown system " + system + ". Use one of " + VARIANTS.keySet() + ".");
        }

        return variants;
    }

    /** Starts all nodes and waits until they are connected. Only {@link Placement#ATTACHED} uses the directory. */
    public static Product start(final LoadSpec spec, final Path engineDirectory, final DeliveryHandler deliveryHandler)
    {
        return switch (spec.system())
        {
            case HEARSAY -> spec.placement() == Placement.ATTACHED ?
                new AttachedHearsayProduct(spec, engineDirectory, deliveryHandler) :
                new HearsayProduct(spec, deliveryHandler);
            case "aeron-mdc" -> new AeronProduct(spec, engineDirectory, deliveryHandler);
            case NIO -> new NioProduct(spec, deliveryHandler);
            default -> throw new IllegalArgumentException(
                "Unknown system " + spec.system() + ". Use one of " + VARIANTS.keySet() + ".");
        };
    }

    /** Starts the engines for {@link Placement#ATTACHED}, each in a subdirectory that is named after its index. */
    public static List<AgentInvoker> startEngines(final LoadSpec spec, final Path directory)
    {
        return switch (spec.system())
        {
            case HEARSAY -> AttachedHearsayProduct.startEngines(spec, directory);
            case "aeron-mdc" -> AeronProduct.startDrivers(spec, directory);
            default -> throw new IllegalArgumentException(
                "Cannot attach to " + spec.system() + ". Use hearsay or aeron-mdc.");
        };
    }

    /** Returns the flags that a system recommends for the JVM of a single node, in addition to those of Hearsay. */
    public static List<String> jvmFlags(final String system)
    {
        return switch (system)
        {
            case "hazelcast" -> HazelcastProduct.JVM_FLAGS;
            case "chronicle" -> ChronicleProduct.JVM_FLAGS;
            default -> List.of();
        };
    }

    /** Returns the system that must run in another process before a node of the given system can start. */
    public static Optional<String> engineOf(final String system)
    {
        return system.equals(ATTACHED) ? Optional.of(POLLING) : Optional.empty();
    }

    /** Starts a single node that runs on its own threads. */
    public static Product start(final String system, final NodeSpec spec, final DeliveryHandler handler)
        throws Exception
    {
        return switch (system)
        {
            case HEARSAY -> new TypedHearsayProduct(spec, builder(spec), null, handler);
            case ATTACHED ->
                new TypedHearsayProduct(spec, Hearsay.builder().attach(spec.engineDirectory()), null, handler);
            case "hearsay-direct" -> new TypedHearsayProduct(spec, builder(spec), Hearsay.directExecutor(), handler);
            case "hearsay-tcp" ->
                new TypedHearsayProduct(spec, builder(spec).option("hearsay.transport", "tcp"), null, handler);
            case POLLING -> new HearsayProduct(spec, new GossipEngine.Context(), handler);
            case "hearsay-max-lag" ->
                new HearsayProduct(spec, new GossipEngine.Context().option("hearsay.maxLag", "500ms"), handler);
            case "aeron-mdc" -> new AeronProduct(spec, AeronProduct.Profile.SLOW_LINKS, handler);
            case "aeron-min" -> new AeronProduct(spec, AeronProduct.Profile.MIN, handler);
            case "aeron-max" -> new AeronProduct(spec, AeronProduct.Profile.MAX, handler);
            case "hazelcast" -> new HazelcastProduct(spec, handler);
            case "jgroups" -> new JGroupsProduct(spec, JGroupsProduct.Profile.THROUGHPUT, handler);
            case "jgroups-low-latency" -> new JGroupsProduct(spec, JGroupsProduct.Profile.LOW_LATENCY, handler);
            case "map", "caffeine" -> new LocalProduct();
            case "chronicle" -> new ChronicleProduct(spec);
            case "nats" -> new NatsProduct(spec, false, handler);
            case "jetstream" -> new NatsProduct(spec, true, handler);
            case NIO -> new BlockingNioProduct(spec, handler);
            default -> throw new IllegalArgumentException(
                "Unknown system " + system + ". Use one of those in perf/README.md.");
        };
    }
}
