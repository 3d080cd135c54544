package io.hearsay.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Calls a bean method for each message on a topic, including locally published messages. The method must have one
 * parameter of type {@link String} or {@link io.hearsay.Message}. The listener is active from application startup until
 * shutdown begins, and follows the threading rules of {@link io.hearsay.Hearsay}.
 */
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface HearsayListener
{
    /** Returns the name of the topic to subscribe to. */
    String value();
}
