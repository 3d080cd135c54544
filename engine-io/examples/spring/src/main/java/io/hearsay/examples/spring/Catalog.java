package io.hearsay.examples.spring;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

import io.hearsay.Hearsay;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.stereotype.Service;

/** A service with a cache on each instance. The example runs two instances in one JVM, with a map as their database. */
@SpringBootApplication
@EnableCaching
public class Catalog
{
    private static final Map<Long, Integer> DATABASE = new ConcurrentHashMap<>(Map.of(7L, 100));
    private static final AtomicInteger QUERIES = new AtomicInteger();

    /** Creates the configuration. Spring calls this constructor. */
    protected Catalog()
    {
    }

    /** Reads and writes prices. The annotations are all that the caches need. */
    @Service
    public static class Prices
    {
        /** Returns the price of a product. */
        @Cacheable("prices")
        public int price(final long product)
        {
            QUERIES.incrementAndGet();
            return DATABASE.get(product);
        }

        /** Changes the price of a product. */
        @CacheEvict(cacheNames = "prices", key = "#product")
        public void change(final long product, final int price)
        {
            DATABASE.put(product, price);
        }
    }

    /** Runs the example. */
    public static void main(final String[] args)
    {
        run(System.out::println);
    }

    static void run(final Consumer<String> out)
    {
        try (ConfigurableApplicationContext first = start("");
            ConfigurableApplicationContext second = start(first.getBean(Hearsay.class).self().address()))
        {
            second.getBean(Hearsay.class).awaitInitialSync(Duration.ofSeconds(30));
            final Prices prices = second.getBean(Prices.class);
            for (int i = 0; i < 1_000; i++)
            {
                prices.price(7);
            }
            out.accept("Queries for 1,000 reads: " + QUERIES);

            first.getBean(Prices.class).change(7, 90);
            while (prices.price(7) != 90) // The eviction is asynchronous.
            {
                Thread.onSpinWait();
            }
            out.accept("The other instance sees " + prices.price(7));
        }
    }

    static ConfigurableApplicationContext start(final String seed, final String... properties)
    {
        return new SpringApplicationBuilder(Catalog.class)
            .properties("hearsay.bind=127.0.0.1:0", "hearsay.insecure=true", "hearsay.discovery=" + seed)
            .properties("spring.main.banner-mode=off", "logging.level.root=warn").properties(properties).run();
    }
}
