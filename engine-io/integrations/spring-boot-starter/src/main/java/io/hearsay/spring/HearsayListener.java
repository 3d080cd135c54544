package io.hearsay.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Calls a bean method for each message on a topic, including locally published messages. The method must have one
 * parameter of type <code>T</code> or <code>Message&lt;T&gt;</code>. The listener is active from the start of the node
 * until shutdown begins, and follows the threading rules of {@link io.hearsay.Hearsay}.
 * <p>
 * A method that returns a <code>CompletionStage</code> has succeeded when the stage has, and receives the next message
 * only after the stage has completed. Other results are ignored. Reactive return types such as <code>Mono</code> and
 * Kotlin's suspending functions are rejected at startup.
 * <p>
 * If the application has a bean of type <code>Codec&lt;T&gt;</code>, that codec decodes the payload. Otherwise, types
 * other than <code>String</code> and <code>byte[]</code> are decoded with {@link io.hearsay.Codec#json(Class)}.
 * The type may be generic, such as <code>List&lt;Order&gt;</code>.
 */
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface HearsayListener
{
    /**
     * Returns the topic to subscribe to.
     *
     * @return the name, which may contain property placeholders such as <code>${shop.topic}</code>.
     */
    String value();

    /**
     * Returns the executor that calls the method. The calls are still made one at a time and in order.
     *
     * @return the name of an <code>Executor</code> bean, or an empty string for the node's own threads.
     */
    String executor() default "";

    /**
     * Returns the name that makes the subscription {@linkplain io.hearsay.SubscriptionOptions#durable(String) durable},
     * which requires <code>hearsay.journal</code>. A durable method with <code>&#64;Async</code> must return a
     * <code>CompletableFuture</code>.
     *
     * @return the name, which may contain property placeholders, or an empty string for an ordinary subscription.
     */
    String durable() default "";

    /**
     * Returns the {@linkplain io.hearsay.SubscriptionOptions#maxAttempts(int) number of failed calls} after which a
     * durable listener skips a message.
     *
     * @return a positive number or a property placeholder, or an empty string for no limit.
     */
    String maxAttempts() default "";
}
