package io.hearsay.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Calls a bean method when this node may have missed messages, see {@link io.hearsay.Hearsay#onGap}. The method takes
 * a {@link io.hearsay.Gap}. It has the same lifecycle and threading as a {@link HearsayListener}.
 */
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface HearsayGapListener
{
}
