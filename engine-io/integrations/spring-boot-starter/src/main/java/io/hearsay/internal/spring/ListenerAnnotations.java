package io.hearsay.internal.spring;

import java.lang.annotation.Annotation;

import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The annotations that mark listener methods. They are passed in because their package depends on this package.
 *
 * @param message <code>HearsayListener</code>, whose value is the topic.
 * @param gap <code>HearsayGapListener</code>.
 */
public record ListenerAnnotations(Class<? extends Annotation> message, Class<? extends Annotation> gap)
{
    /** Returns true if a bean type, which may be null, has a listener method. */
    public boolean hasListeners(final Class<?> type)
    {
        return type != null && AnnotationUtils.isCandidateClass(type, message) &&
            !MethodIntrospector.selectMethods(type, (ReflectionUtils.MethodFilter)method ->
                AnnotatedElementUtils.hasAnnotation(method, message) ||
                AnnotatedElementUtils.hasAnnotation(method, gap)).isEmpty();
    }
}
