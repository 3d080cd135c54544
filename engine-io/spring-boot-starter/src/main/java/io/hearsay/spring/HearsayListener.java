package io.hearsay.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Calls a method of a bean for each message on a topic, from any node, this one included. The method takes a
 * {@link String} or a {@link io.hearsay.Message}. Calls follow the threading rules of
 * {@link io.hearsay.Hearsay}, from when the application has started until it begins to shut down.
 */
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface HearsayListener
{
    /** Name of the topic. */
    String value();
}
