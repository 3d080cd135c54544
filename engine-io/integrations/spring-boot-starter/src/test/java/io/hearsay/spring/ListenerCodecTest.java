package io.hearsay.spring;

import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import io.hearsay.Codec;
import io.hearsay.Hearsay;
import io.hearsay.Message;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** Tests how listeners decode their payloads. The codec bean is created while the listeners start. */
@Tag("ci")
@HearsayTest
@Import(ListenerCodecTest.Shop.class)
@Timeout(60)
class ListenerCodecTest
{
    @Autowired
    private Hearsay node;

    @Autowired
    private Shop shop;

    record Order(String orderId, boolean isUrgent)
    {
    }

    record Refund(String orderId, long amount)
    {
    }

    @Test
    void shouldAcceptAddedAndRemovedFieldsWithTheDefaultCodec() throws InterruptedException
    {
        node.topic("orders").publish("{\"orderId\":\"a\",\"removed\":1}");

        assertEquals(new Order("a", false), shop.received.take());
    }

    @Test
    void shouldUseTheCodecBeanOfThePayloadType() throws InterruptedException
    {
        node.topic("refunds").publish("{\"order_id\":\"a\",\"removed\":1}");

        assertEquals(new Refund("a", 0), shop.received.take());
    }

    @Test
    void shouldDecodeGenericPayloads() throws InterruptedException
    {
        final Order order = new Order("a", true);
        node.topic("batches").publish("[{\"orderId\":\"a\",\"isUrgent\":true}]");
        assertEquals(List.of(order), shop.received.take());

        node.topic("groups").publish("{\"k\":[{\"orderId\":\"a\",\"isUrgent\":true}]}");
        assertEquals(Map.of("k", List.of(order)), shop.received.take());
    }

    @Test
    void shouldUseTheCodecBeanOfAGenericType() throws InterruptedException
    {
        node.topic("names").publish("a,b");

        assertEquals(List.of("a", "b"), shop.received.take());
    }

    abstract static class Batches<T>
    {
        final BlockingQueue<Object> received = new LinkedBlockingQueue<>();

        @HearsayListener("batches")
        void onBatch(final List<T> batch)
        {
            received.add(batch);
        }
    }

    static class Shop extends Batches<Order>
    {
        @Bean
        @Lazy
        Codec<List<String>> namesCodec()
        {
            return Codec.of(
                names -> String.join(",", names).getBytes(UTF_8),
                bytes -> List.of(new String(bytes, UTF_8).split(",")));
        }

        @HearsayListener("names")
        void onNames(final List<String> names)
        {
            received.add(names);
        }

        @HearsayListener("groups")
        void onGroups(final Message<Map<String, ? extends List<? extends Order>>> message)
        {
            received.add(message.value());
        }

        @Bean
        @Lazy
        Codec<Refund> refundCodec()
        {
            return Codec.json(
                Refund.class, new ObjectMapper().setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE));
        }

        @HearsayListener("refunds")
        void onRefund(final Message<Refund> message)
        {
            received.add(message.value());
        }

        @HearsayListener("orders")
        void onOrder(final Order order)
        {
            received.add(order);
        }
    }
}
