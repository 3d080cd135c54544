package io.hearsay.spring;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import io.hearsay.Codec;
import io.hearsay.Hearsay;
import io.hearsay.Message;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** Tests how listeners decode their payloads. The codec bean is created while the listeners start. */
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

    static class Shop
    {
        private final BlockingQueue<Object> received = new LinkedBlockingQueue<>();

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
