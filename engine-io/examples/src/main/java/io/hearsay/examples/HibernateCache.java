package io.hearsay.examples;

import java.io.IOException;
import java.net.DatagramSocket;
import java.util.function.Consumer;

import jakarta.persistence.Cacheable;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;

/** Two instances of an application share an H2 database, and each has a second-level cache. */
public final class HibernateCache
{
    private HibernateCache()
    {
    }

    /** A cached entity. */
    @Entity(name = "Product")
    @Cacheable
    static class Product
    {
        @Id
        long id = 7;
        int price = 100;
    }

    /** Runs the example. */
    public static void main(final String[] args) throws IOException
    {
        run(System.out::println);
    }

    static void run(final Consumer<String> out) throws IOException
    {
        final String seed = "127.0.0.1:" + freePort();
        try (SessionFactory first = start(seed, seed);
            SessionFactory second = start("127.0.0.1:0", seed))
        {
            first.inTransaction(session -> session.persist(new Product()));
            for (int i = 0; i < 1_000; i++)
            {
                second.inTransaction(session -> session.find(Product.class, 7));
            }
            out.accept("Queries for 1,000 reads: " + second.getStatistics().getPrepareStatementCount());

            first.inTransaction(session -> session.find(Product.class, 7).price = 90);
            out.accept("The other instance sees " +
                second.fromTransaction(session -> session.find(Product.class, 7).price));
        }
    }

    private static SessionFactory start(final String bind, final String seed)
    {
        return new Configuration().addAnnotatedClass(Product.class)
            .setProperty("hibernate.connection.url", "jdbc:h2:mem:shop")
            .setProperty("hibernate.hbm2ddl.auto", "update")
            .setProperty("hibernate.generate_statistics", "true")
            .setProperty("hibernate.cache.region.factory_class", "hearsay")
            .setProperty("hearsay.cache.await", "5s") // A commit returns when the other instance has been invalidated.
            .setProperty("hearsay.bind", bind)
            .setProperty("hearsay.discovery", seed)
            .setProperty("hearsay.insecure", "true")
            .buildSessionFactory();
    }

    private static int freePort() throws IOException
    {
        try (DatagramSocket socket = new DatagramSocket(0))
        {
            return socket.getLocalPort();
        }
    }
}
