package com.babelqueue.connect.logging;

import java.io.StringWriter;
import org.apache.log4j.Level;
import org.apache.log4j.Logger;
import org.apache.log4j.PatternLayout;
import org.apache.log4j.WriterAppender;

/** What our classes write to the log at any level, while something runs. */
public final class LoggedText {
  private LoggedText() {}

  public static String of(Runnable action) {
    return in("%p %m%n", action);
  }

  /** The same in a layout of log4j's. */
  public static String in(String pattern, Runnable action) {
    StringWriter log = new StringWriter();
    Logger logger = Logger.getLogger("com.babelqueue.connect");
    WriterAppender appender = new WriterAppender(new PatternLayout(pattern), log);
    boolean additive = logger.getAdditivity();
    logger.addAppender(appender);
    logger.setAdditivity(false);
    logger.setLevel(Level.TRACE);
    try {
      action.run();
    } finally {
      logger.removeAppender(appender);
      logger.setAdditivity(additive);
      logger.setLevel(null);
    }
    return log.toString();
  }
}
